/**
 * The server snippets of one host. Every Ingress of the host runs all of them, so they are printed, analyzed and
 * compiled once. Otherwise the cost of a host would be quadratic in its Ingresses.
 */
import { hash } from 'node:crypto';

import type { Block, ServerBlock } from '../../shared/ir/snippet.js';
import { BlockCompiler, type SnippetProblem } from './block-compiler.js';
import { SubrequestTargets } from './compile-backends.js';
import { enablesCache } from './compile-cache-settings.js';
import { type Directive, printDirectives } from './parse-directives.js';
import { GEO_VARIABLES } from '../../shared/ir/geoip.js';
import { type Definitions, definitionsOf, type SnippetSupport, Vocabulary } from './vocabulary.js';

/** Each pass follows one more step of `set $b $a` from a variable without a value. */
const MAX_PASSES = 16;

/** A variable turns out to be unusable only when its assignment fails, which can be after a directive has read it. */
export function untilStable<T>(
  vocabulary: Vocabulary,
  directives: readonly Directive[],
  compile: () => T,
): T {
  for (let pass = 1; ; pass++) {
    const before = vocabulary.undefinable.size;
    vocabulary.patterns = [];
    const compiled = compile();
    if (vocabulary.undefinable.size === before) return compiled;
    if (pass === MAX_PASSES) for (const directive of directives) vocabulary.discard(directive);
  }
}

export interface CompiledServer extends Definitions {
  /** Equal keys mean equal blocks. */
  readonly key: string;
  readonly block: ServerBlock;
  /** At most one for each directive. */
  readonly problems: readonly SnippetProblem[];
  readonly disablesCache: boolean;
  readonly origins: readonly string[];
  readonly patterns: readonly string[];
}

/** Translation compares plain objects by content, once for each route. It compares an instance by identity. */
class SharedServerBlock implements ServerBlock {
  readonly inherited: ServerBlock['inherited'];
  readonly body: Block;
  readonly named: ServerBlock['named'];

  constructor({ inherited, body, named }: ServerBlock) {
    this.inherited = inherited;
    this.body = body;
    this.named = named;
  }
}

export class ServerSource {
  readonly directives: readonly Directive[];
  readonly text: string;
  /** A hash of the text. */
  readonly id: string;
  /** The variables that the text mentions. */
  readonly variables: ReadonlySet<string>;
  readonly definitions: Definitions;
  readonly targets: SubrequestTargets;
  readonly enablesCache: boolean;
  /** By what the other snippets of a request define for this one. Nearly every host has one entry. */
  readonly #compiled = new Map<string, CompiledServer>();

  constructor(directives: readonly Directive[]) {
    this.directives = directives;
    this.text = printDirectives(directives);
    this.id = hash('sha256', this.text, 'base64url');
    this.variables = new Set(
      [...this.text.toLowerCase().matchAll(/\$\{?(\w+)/g)].map(([, name = '']) => name),
    );
    this.definitions = definitionsOf(directives);
    this.targets = new SubrequestTargets(directives);
    this.enablesCache = enablesCache(directives);
  }

  /** `others` are the definitions of the other snippets. */
  compile(others: readonly Definitions[], support: SnippetSupport): CompiledServer {
    const mentioned = (part: 'defined' | 'undefinable'): readonly string[] =>
      [...new Set(others.flatMap((one) => common(this.variables, one[part])))].sort();
    const defined = mentioned('defined').filter((name) => !this.definitions.defined.has(name));
    const undefinable = mentioned('undefinable');
    const hasAuthRequest = this.definitions.hasAuthRequest || others.some((one) => one.hasAuthRequest);
    const usesLocation = [...this.variables].some((name) => GEO_VARIABLES.has(name));
    const databases = usesLocation ? (support.geoDatabases ?? []) : [];
    const signature = JSON.stringify([defined, undefinable, hasAuthRequest, ...databases]);
    const known = this.#compiled.get(signature);
    if (known) return known;
    const vocabulary = new Vocabulary(this.definitions, support);
    vocabulary.others = [{ defined: new Set(defined), undefinable: new Set(undefinable), hasAuthRequest }];
    const compiled = this.#compile(vocabulary, hash('sha256', this.id + signature, 'base64url'));
    this.#compiled.set(signature, compiled);
    return compiled;
  }

  #compile(vocabulary: Vocabulary, key: string): CompiledServer {
    const { compiler, block } = untilStable(vocabulary, this.directives, () => {
      const fresh = new BlockCompiler({ vocabulary, targets: [this.targets], hasCache: this.enablesCache });
      return { compiler: fresh, block: fresh.compileServer(this.directives) };
    });
    return {
      ...this.definitions,
      undefinable: vocabulary.undefinable,
      key: `server-snippet/${key}`,
      block: new SharedServerBlock(block),
      problems: distinctProblems(compiler.problems),
      disablesCache: compiler.problems.some(({ disablesCache }) => disablesCache),
      origins: [...compiler.origins],
      patterns: vocabulary.patterns,
    };
  }
}

/** Takes time in proportion to the smaller set. */
function common(a: ReadonlySet<string>, b: ReadonlySet<string>): readonly string[] {
  return a.size > b.size ? common(b, a) : [...a].filter((name) => b.has(name));
}

export function distinctProblems(problems: readonly SnippetProblem[]): readonly SnippetProblem[] {
  return [...new Map(problems.map((problem) => [problem.directive, problem])).values()];
}

/**
 * The policy of an Ingress has the source of each server snippet under this key, beside its text. The key is a symbol,
 * so `migrate` does not print it and no manifest can set it.
 */
export const SOURCE = Symbol('server source');

export function sourceIn(entry: object): ServerSource | undefined {
  return SOURCE in entry && entry[SOURCE] instanceof ServerSource ? entry[SOURCE] : undefined;
}
