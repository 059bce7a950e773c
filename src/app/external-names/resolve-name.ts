import { lookup, Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';

/** The addresses of a name, none if it does not exist. Rejects if DNS gives no usable response. */
export type ResolveName = (name: string) => Promise<readonly string[]>;

const NO_SUCH_RECORD: ReadonlySet<unknown> = new Set(['ENOTFOUND', 'ENODATA']);

/** Queries DNS without the search path of the pod, which would turn `web.shop` into a Service of the cluster. */
export function dnsResolver(resolver = new Resolver({ timeout: 1000, tries: 2 })): ResolveName {
  return async (name) => {
    if (isIP(name) !== 0) return [name];
    const ipv4 = await resolver.resolve4(name).catch(noneIfAbsent);
    return ipv4.length > 0 ? ipv4 : resolver.resolve6(name).catch(noneIfAbsent);
  };
}

/** Resolves like any program on the machine, the hosts file included. For files, which have no namespace boundaries. */
export const resolveBySystem: ResolveName = async (name) => {
  const found = await lookup(name, { all: true, order: 'ipv4first' }).catch(noneIfAbsent);
  return found.filter(({ family }) => family === found[0]?.family).map(({ address }) => address);
};

function noneIfAbsent(error: unknown): never[] {
  if (error instanceof Error && 'code' in error && NO_SUCH_RECORD.has(error.code)) return [];
  throw error;
}
