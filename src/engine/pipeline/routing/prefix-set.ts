import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';

/**
 * Up to this many prefixes are compared one by one. That takes fewer memory accesses than a trie, and most
 * hosts have only a few.
 */
const MAX_COMPARED = 8;

/** The position that means no prefix. */
const NONE = -1;

/**
 * Path prefixes, which match element by element: `/abc` matches `/abc`, `/abc/` and `/abc/d`, but not
 * `/abcd`. A prefix is identified by its index, and the caller maps that to a target, so virtual hosts with
 * equal prefixes can share a set. Immutable once built.
 */
export class PrefixSet {
  /** Longest first. */
  readonly #prefixes: readonly string[];
  /** For each prefix, the index of the longest other prefix that it begins with. */
  readonly #shorter: readonly number[];
  /** Absent when the prefixes are compared. */
  readonly #trie: Node | undefined;

  /** Prefixes without a trailing slash, each once, longest first; `''` is every path. */
  constructor(prefixes: readonly string[]) {
    const { root, shorter } = buildTrie(prefixes);
    this.#prefixes = prefixes;
    this.#shorter = shorter;
    this.#trie = prefixes.length > MAX_COMPARED ? root : undefined;
  }

  longest(path: string): number {
    if (path.charCodeAt(0) !== SLASH) return NONE;
    if (this.#trie) return longestInTrie(this.#trie, path);
    for (let i = 0; i < this.#prefixes.length; i++) if (isPrefix(this.#prefixes[i] ?? '', path)) return i;
    return NONE;
  }

  /** Returns the next shorter prefix that matches every path that the prefix at `position` matches. */
  shorter(position: number): number {
    return this.#shorter[position] ?? NONE;
  }
}

const MAX_KEPT = 1024;

/**
 * Interns equal prefix sets, so that what thousands of virtual hosts share stays in the CPU cache. It is
 * cleared when it grows large, which only costs memory.
 */
export class PrefixSets {
  readonly #kept = new BoundedMap<PrefixSet>(MAX_KEPT);

  /** Prefixes as {@link PrefixSet} takes them. */
  of(prefixes: readonly string[]): PrefixSet {
    const key = JSON.stringify(prefixes);
    let set = this.#kept.get(key);
    if (!set) {
      set = new PrefixSet(prefixes);
      this.#kept.set(key, set);
    }
    return set;
  }
}

const SLASH = 47;

function isPrefix(prefix: string, path: string): boolean {
  return (
    path.startsWith(prefix) && (path.length === prefix.length || path.charCodeAt(prefix.length) === SLASH)
  );
}

interface Node {
  /** The longest prefix at or above this node. */
  found: number;
  readonly children: Map<string, Node>;
}

function buildTrie(longestFirst: readonly string[]): { root: Node; shorter: readonly number[] } {
  const root: Node = { found: NONE, children: new Map() };
  const shorter = longestFirst.map(() => NONE);
  // Shorter prefixes are inserted first, so that each finds its ancestors.
  for (const [position, prefix] of [...longestFirst.entries()].reverse()) {
    const node = nodeOf(root, prefix);
    shorter[position] = node.found;
    node.found = position;
  }
  return { root, shorter };
}

function nodeOf(root: Node, prefix: string): Node {
  let node = root;
  for (const element of prefix.split('/').slice(1)) {
    let child = node.children.get(element);
    if (!child) {
      child = { found: node.found, children: new Map() };
      node.children.set(element, child);
    }
    node = child;
  }
  return node;
}

/** One map access for each element that some prefix shares with the path. */
function longestInTrie(root: Node, path: string): number {
  let node = root;
  for (let start = 1; start <= path.length;) {
    const slash = path.indexOf('/', start);
    const end = slash < 0 ? path.length : slash;
    const child = node.children.get(path.slice(start, end));
    if (!child) break;
    node = child;
    start = end + 1;
  }
  return node.found;
}
