import {
  isAlias,
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  parseAllDocuments,
  type Document,
  type Node,
  visit,
} from 'yaml';

import { messageOf } from '../../shared/util/errors.js';
import { findInvisibleMistake } from './invisible-mistakes.js';

/** A document as YAML reads it. */
export interface ParsedDocument {
  readonly value: unknown;
  /** The value as kubectl reads it, if that differs: unquoted words such as `no` are booleans. */
  readonly forKubectl?: unknown;
  /** The YAML syntax errors. Lines start at 1 within the document's text. */
  readonly errors: readonly { readonly line: number; readonly message: string }[];
  /**
   * Returns the line, starting at 1 within the document, of the field at a path or of its nearest existing ancestor.
   */
  readonly lineOf: (path: string) => number;
}

/**
 * Keys are strings, as in JSON. The text may belong to a Secret, so messages never quote it and the library logs
 * nothing to the console.
 */
const OPTIONS = { merge: true, stringKeys: true, prettyErrors: false, logLevel: 'error' } as const;

/** Reads the YAML (or JSON) documents in a text. Documents without content are left out. */
export function parseDocuments(text: string): readonly ParsedDocument[] {
  const { documents, lines } = parseTree(text);
  const mistake = findInvisibleMistake(text, documents);
  if (mistake) return [{ value: undefined, errors: [mistake], lineOf: () => mistake.line }];
  const locations = new Locations(text);
  return documents.map((document, index) => ({
    ...contentOf(document, lines),
    lineOf: locations.ofDocument(index),
  }));
}

/** A text as the library reads it. */
interface Tree {
  readonly documents: readonly Document.Parsed[];
  readonly lines: LineCounter;
}

function parseTree(text: string): Tree {
  const lines = new LineCounter();
  const documents = parseAllDocuments(text, { ...OPTIONS, lineCounter: lines });
  if (!Array.isArray(documents)) return { documents: [], lines };
  const present = documents.filter(({ contents, errors }) => !isEmpty(contents) || errors.length > 0);
  return { documents: present, lines };
}

/**
 * Finds line numbers. A syntax tree is many times larger than its text and rarely needed, so it is parsed
 * again on demand and kept while memory allows. (Even a weak reference to the first tree would keep the trees
 * of all files alive until all files are read.)
 */
class Locations {
  readonly #text: string;
  #tree: WeakRef<Tree> | undefined;

  constructor(text: string) {
    this.#text = text;
  }

  /** The closure refers only to this object. A closure created where the tree is in scope would keep the tree alive. */
  ofDocument(index: number): (path: string) => number {
    return (path) => this.#lineOf(index, path);
  }

  #lineOf(index: number, path: string): number {
    const { documents, lines } = this.#remember();
    const document = documents[index];
    return document ? lines.linePos(offsetOf(document, path)).line : 1;
  }

  #remember(): Tree {
    const known = this.#tree?.deref();
    if (known) return known;
    const tree = parseTree(this.#text);
    this.#tree = new WeakRef(tree);
    return tree;
  }
}

/** Whether the document is empty, as between two `---`. */
function isEmpty(contents: Document.Parsed['contents']): boolean {
  return contents === null || (isScalar(contents) && contents.value === null);
}

function contentOf(document: Document.Parsed, lines: LineCounter): Omit<ParsedDocument, 'lineOf'> {
  const errors = syntaxErrorsOf(document).map(({ pos, message }) => ({
    line: lines.linePos(pos[0]).line,
    message: withoutSource(message),
  }));
  return errors.length > 0 ? { value: undefined, errors } : valueOf(document, lines);
}

/** `stringKeys` also rejects an alias of a string as a key (`*name :`), which is valid YAML. */
function syntaxErrorsOf(document: Document.Parsed): Document.Parsed['errors'] {
  if (document.errors.length === 0) return [];
  const aliasKeys = new Set<number | undefined>();
  visit(document, {
    Pair: (_index, { key }) => {
      if (isAlias(key) && isScalar(key.resolve(document))) aliasKeys.add(startOf(key));
    },
  });
  return document.errors.filter(({ code, pos }) => code !== 'NON_STRING_KEY' || !aliasKeys.has(pos[0]));
}

/** The library quotes the unexpected text, which may belong to a Secret. */
function withoutSource(message: string): string {
  // eslint-disable-next-line no-restricted-syntax -- The message is the YAML parser's.
  return message.replace(/(: | "| \\)[^]*$/, '');
}

/** Aliases can expand exponentially (the "billion laughs" attack). The library limits them by throwing. */
function valueOf(document: Document.Parsed, lines: LineCounter): Omit<ParsedDocument, 'lineOf'> {
  try {
    const value: unknown = document.toJS();
    return { value, errors: [], ...(convertBooleanWords(document) && { forKubectl: document.toJS() }) };
  } catch (error) {
    const alias = findUnresolvedAlias(document);
    const message = alias
      ? 'a value that starts with * must be quoted, or YAML reads it as an alias'
      : messageOf(error);
    return {
      value: undefined,
      errors: [{ line: lines.linePos((alias?.range ?? document.range)[0]).line, message }],
    };
  }
}

/** The booleans of YAML 1.1 that the core schema reads as text. */
const BOOLEAN_WORD = /^(?:[yYnN]|[yY]es|YES|[nN]o|NO|[oO]n|ON|[oO]ff|OFF)$/;

/** Changes the document, and returns whether it had such a word. */
function convertBooleanWords(document: Document.Parsed): boolean {
  let hasWord = false;
  visit(document, {
    Scalar: (role, node) => {
      const { type, tag, source = '' } = node;
      if (role === 'key' || type !== 'PLAIN' || tag !== undefined || !BOOLEAN_WORD.test(source)) return;
      node.value = /^(?:y|on)/i.test(source);
      hasWord = true;
    },
  });
  return hasWord;
}

function findUnresolvedAlias(document: Document.Parsed): Node | undefined {
  const anchors = new Set<string>();
  let found: Node | undefined;
  visit(document, {
    Node: (_key, node) => {
      if (isAlias(node) && !anchors.has(node.source)) found ??= node;
      else if (node.anchor !== undefined) anchors.add(node.anchor);
    },
  });
  return found;
}

/** Returns the offset of the last existing part of the path: the key for a field, or the element for an index. */
function offsetOf(document: Document.Parsed, path: string): number {
  let node: unknown = document.contents;
  let offset = document.contents?.range[0] ?? document.range[0];
  for (const segment of segmentsOf(path)) {
    if (isAlias(node)) node = node.resolve(document);
    const step = isSeq(node)
      ? element(node.items, segment)
      : isMap(node)
        ? field(node.items, segment)
        : undefined;
    if (step === undefined) break;
    [offset, node] = [step.offset ?? offset, step.node];
  }
  return offset;
}

interface Step {
  readonly offset: number | undefined;
  readonly node: unknown;
}

function element(items: readonly unknown[], segment: string | number): Step | undefined {
  const node = items[Number(segment)];
  return node === undefined ? undefined : { offset: startOf(node), node };
}

function field(
  items: readonly { readonly key: unknown; readonly value: unknown }[],
  segment: string | number,
): Step | undefined {
  const pair = items.find(({ key }) => isScalar(key) && String(key.value) === String(segment));
  return pair && { offset: startOf(pair.key), node: pair.value };
}

function startOf(node: unknown): number | undefined {
  return hasRange(node) ? node.range?.[0] : undefined;
}

function hasRange(node: unknown): node is Pick<Node, 'range'> {
  return typeof node === 'object' && node !== null && 'range' in node;
}

/** `spec.rules[0]["a/b"]` → spec, rules, 0, a/b. */
export function segmentsOf(path: string): readonly (string | number)[] {
  const parts = path.matchAll(/([A-Za-z_$][\w$]*)|\[(\d+)\]|\[("(?:[^"\\]|\\.)*")\]/g);
  return [...parts].map(([, name, index, quoted]) => {
    if (name !== undefined) return name;
    return index === undefined ? unquote(quoted ?? '""') : Number(index);
  });
}

function unquote(quoted: string): string {
  const text: unknown = JSON.parse(quoted);
  return typeof text === 'string' ? text : '';
}
