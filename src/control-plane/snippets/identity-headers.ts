/** Finds the request headers in which snippets pass on what an authentication service has said about the caller. */
import type {
  Block,
  BlockSettings,
  ServerBlock,
  SnippetProgram,
  Template,
  VariableMap,
} from '../../shared/ir/snippet.js';

/** Later authenticators read the client's own values of these, so they are set last, as in nginx. */
const SET_LAST = ['authorization', 'cookie', 'host'];

interface Uses {
  /** The variables of `auth_request_set`. */
  readonly exported: ReadonlySet<string>;
  /** The headers of `proxy_set_header`, by the variables in their values. */
  readonly headers: ReadonlyMap<string, ReadonlySet<string>>;
}

/** All Ingresses of a host share its server block. */
const usesOfServers = new WeakMap<ServerBlock, Uses>();

/** The headers that depend on `auth_request_set`, directly or through maps, in the program and the other blocks. */
export function identityHeadersOf(
  { route, maps }: SnippetProgram,
  others: readonly (Block | ServerBlock)[],
): readonly string[] {
  const uses = [route, ...others].map((block) =>
    'body' in block ? usesOfServer(block) : usesOf(settingsIn(block)),
  );
  const variables = new Set(uses.flatMap(({ exported }) => [...exported]));
  if (variables.size === 0) return [];
  const readers = Map.groupBy(
    maps.flatMap((map) => inputsOf(map).map((input) => ({ input, output: map.variable }))),
    ({ input }) => input,
  );
  // The iteration also visits the variables that it adds.
  for (const variable of variables)
    for (const { output } of readers.get(variable) ?? []) variables.add(output);
  const names = uses.flatMap(({ headers }) => [...variables].flatMap((one) => [...(headers.get(one) ?? [])]));
  return [...new Set(names)].filter((name) => !SET_LAST.includes(name)).sort();
}

function usesOfServer(server: ServerBlock): Uses {
  const uses = usesOfServers.get(server) ?? usesOf([server.inherited, ...settingsIn(server.body)]);
  usesOfServers.set(server, uses);
  return uses;
}

function usesOf(settings: readonly BlockSettings[]): Uses {
  const headers = new Map<string, Set<string>>();
  // Inner blocks share the lists that they inherit.
  for (const { name, value } of [...new Set(settings.map(({ proxyHeaders = [] }) => proxyHeaders))].flat())
    for (const variable of variablesIn(value))
      headers.set(variable, (headers.get(variable) ?? new Set()).add(name));
  const exported = [...new Set(settings.map(({ exports = [] }) => exports))].flat();
  return { headers, exported: new Set(exported.map(({ variable }) => variable)) };
}

function settingsIn({ settings, statements, locations }: Block): readonly BlockSettings[] {
  return [
    settings,
    ...statements.flatMap((one) => (one.type === 'if' && one.settings ? [one.settings] : [])),
    ...locations.flatMap(({ block }) => (block ? settingsIn(block) : [])),
  ];
}

function inputsOf({ source, exact, patterns, networks = [], fallback }: VariableMap): readonly string[] {
  return [source, fallback, ...[...exact, ...patterns, ...networks].map(([, value]) => value)].flatMap(
    variablesIn,
  );
}

function variablesIn(template: Template): readonly string[] {
  return template.flatMap((part) => (typeof part === 'string' ? [] : [part.variable]));
}
