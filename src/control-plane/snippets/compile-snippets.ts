/**
 * Compiles nginx snippets.
 *
 * In: parsed directives. Out: a program that the engine runs, and the directives that are not supported. It is pure and
 * knows nothing of Kubernetes.
 */
import type {
  Block,
  BlockSettings,
  SnippetProgram,
  SnippetServer,
  Template,
  VariableMap,
} from '../../shared/ir/snippet.js';
import { BlockCompiler, type SnippetProblem } from './block-compiler.js';
import { pairOf } from './compile-settings.js';
import { compileLocationMatch } from './compile-statements.js';
import { toBytes } from './nginx-values.js';
import type { Directive } from './parse-directives.js';
import { assignedBy, Unsupported, Vocabulary, type RegexCheck } from './vocabulary.js';
import { CACHE_OFF, enablesCache } from './compile-cache-settings.js';

export interface Snippets {
  /** `map` blocks. */
  readonly maps: readonly Directive[];
  readonly servers: readonly ServerSnippet[];
  /** For the route's own paths. */
  readonly location: readonly Directive[];
  /** For the request to the external authentication service. */
  readonly auth: readonly Directive[];
}

export interface ServerSnippet {
  readonly hostnames: readonly string[];
  readonly directives: readonly Directive[];
  /** The paths that routes serve on these hosts, written like the arguments of `location`. */
  readonly routedPaths: readonly string[];
}

export interface CompiledSnippets {
  readonly program: SnippetProgram;
  readonly auth: Block;
  /** At most one for each directive. */
  readonly problems: readonly SnippetProblem[];
}

const ANY_HOST: ServerSnippet = { hostnames: [], directives: [], routedPaths: [] };

/** Each pass follows one more step of `set $b $a` from a variable without a value. */
const MAX_PASSES = 16;

export function compileSnippets(snippets: Snippets, regexProblem: RegexCheck): CompiledSnippets {
  const { maps, servers, location, auth } = snippets;
  const all = [...maps, ...servers.flatMap(({ directives }) => directives), ...location, ...auth];
  const vocabulary = new Vocabulary(all, regexProblem);
  // Once one block turns the cache on, the rule has a cache policy, and the other blocks must opt out of it.
  const base = enablesCache(all) ? CACHE_OFF : {};
  // A variable turns out to be unusable only when its assignment fails, which can be after a directive has read it.
  for (let pass = 1; ; pass++) {
    const before = vocabulary.undefinableCount;
    const compiled = compileOnce(snippets, vocabulary, base);
    if (vocabulary.undefinableCount === before)
      return compiled.problems.some(({ disablesCache }) => disablesCache)
        ? compileOnce(snippets, vocabulary, { isCacheDisabled: true })
        : compiled;
    if (pass === MAX_PASSES) for (const directive of all) vocabulary.discard(directive);
  }
}

function compileOnce(
  { maps, servers, location, auth }: Snippets,
  vocabulary: Vocabulary,
  base: BlockSettings,
): CompiledSnippets {
  const compiler = new BlockCompiler(vocabulary);
  const compileServer = ({ hostnames, directives, routedPaths }: ServerSnippet): SnippetServer => {
    const server = compiler.compile(directives, base, 'server');
    return {
      ...server,
      hostnames,
      locations: [...server.locations, ...routedPaths.flatMap((path) => routedLocation(path, vocabulary))],
      route: compiler.compile(location, server.settings, 'route'),
    };
  };
  const hasAnyHost = servers.at(-1)?.hostnames.length === 0;
  const program = {
    maps: maps.flatMap((map) =>
      compiler.attempt<readonly VariableMap[]>(
        map,
        { kind: 'server', label: '' },
        () => [compileMap(map, vocabulary)],
        () => [],
      ),
    ),
    servers: (hasAnyHost ? servers : [...servers, ANY_HOST]).map(compileServer),
  };
  const authBlock = compiler.compile(auth, {}, 'auth');
  const problems = new Map(compiler.problems.map((problem) => [problem.directive, problem]));
  return { program, auth: authBlock, problems: [...problems.values()] };
}

/** A path with an invalid regular expression is reported by its route. */
function routedLocation(path: string, vocabulary: Vocabulary): SnippetServer['locations'] {
  try {
    return [{ match: compileLocationMatch([path.replace(/^(=|~\*?) /, '$1')], vocabulary) }];
  } catch (error) {
    if (error instanceof Unsupported) return [];
    throw error;
  }
}

function compileMap(directive: Directive, vocabulary: Vocabulary): VariableMap {
  if (directive.name !== 'map') throw new Unsupported('the directive is not supported');
  const exact: [string, Template][] = [];
  const patterns: [string, Template][] = [];
  let fallback: Template = [];
  for (const [index, { name: key, words }] of (directive.block ?? []).entries()) {
    if (key === 'volatile') continue;
    if (key === 'include' || key === 'hostnames') throw new Unsupported(`"${key}" is not supported in a map`);
    if (words.length !== 1) throw new Unsupported(`entry ${index + 1} must be a key, a value and ";"`);
    const value = vocabulary.template(words[0] ?? '');
    if (key === 'default') fallback = value;
    else if (!key.startsWith('~')) exact.push([toBytes(key.replace(/^\\/, '').toLowerCase()), value]);
    else patterns.push([vocabulary.pattern(key.replace(/^~\*?/, ''), key.startsWith('~*')), value]);
  }
  const source = vocabulary.template(pairOf(directive.words)[0]);
  return { variable: assignedBy(directive) ?? '', source, exact, patterns, fallback };
}
