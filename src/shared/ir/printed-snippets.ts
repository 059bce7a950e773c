/** A snippet program with its shared server blocks written out, as `translate` prints it and `diff` compares it. */
import type { AccessControl } from './access-control.js';
import {
  type Block,
  type BlockSettings,
  EMPTY_SERVER,
  inheritSettings,
  type SnippetProgram,
  type Statement,
} from './snippet.js';

/** Returns other controls unchanged. The result can be as large as all server snippets of the host. */
export function withServerBlocks(
  control: AccessControl,
  controlOf: (key: string) => AccessControl | undefined,
): AccessControl {
  if (control.type !== 'snippets') return control;
  const { maps, servers, route, base = {} } = control.program;
  const written = servers.map(({ hostnames, shared, routed }) => {
    const holder = shared === undefined ? undefined : controlOf(shared);
    const { inherited, body, named } = holder?.type === 'server-snippet' ? holder.snippet : EMPTY_SERVER;
    const outer = inheritSettings(base, inherited);
    const server = inheriting(outer, body);
    return {
      ...server,
      hostnames,
      locations: [...server.locations, ...routed],
      route: inheriting(outer, route),
      ...(named.length > 0 && { named: named.map(([name, block]) => [name, inheriting(outer, block)]) }),
    };
  });
  // The printed form is for readers only. The engine never gets it.
  return { ...control, program: { maps, servers: written } as object as SnippetProgram };
}

function inheriting(outer: BlockSettings, { statements, settings, locations, isProxied }: Block): Block {
  const ofStatement = (one: Statement): Statement =>
    one.type === 'if' && one.settings ? { ...one, settings: inheritSettings(outer, one.settings) } : one;
  return {
    statements: statements.map(ofStatement),
    settings: inheritSettings(outer, settings),
    locations: locations.map((one) => (one.block ? { ...one, block: inheriting(outer, one.block) } : one)),
    isProxied,
  };
}
