import type { ListenerNode } from '../graph/nodes/listener-node.js';
import type { ResolvedRoute } from '../graph/nodes/route.js';
import { isCertified } from '../graph/references/certified-hosts.js';
import { warning, type PlannedEvent } from './events.js';

/** Problems that need attention although the listener is served. */
export function certificateConcerns(node: ListenerNode): readonly string[] {
  const concerns = (node.tls?.certificates ?? []).flatMap((one) => one.warning ?? []);
  return isCovered(node, node.hostname)
    ? concerns
    : [...concerns, `No certificate covers ${node.hostname}, so clients will reject the connection`];
}

/** About hostnames of a route for which its listener has no certificate, unless they are the listener's own. */
export function uncertifiedHostEvents({ route, parents }: ResolvedRoute): readonly PlannedEvent[] {
  return parents.flatMap(({ attached }) =>
    attached.flatMap(({ listener, hostnames }) => {
      const uncovered = hostnames.filter(
        (hostname) => hostname !== listener.hostname && !isCovered(listener, hostname),
      );
      if (uncovered.length === 0) return [];
      const { owner, name } = listener;
      const where = `listener ${name} of ${owner.kind} ${owner.namespace}/${owner.name}`;
      const message = `No certificate of ${where} covers ${uncovered.join(', ')}, so clients will reject the connection`;
      return [warning(route.ref, 'TLSSecret', message)];
    }),
  );
}

/** Also true when there is nothing to cover, or no certificate at all, which is reported as such. */
function isCovered({ tls }: ListenerNode, hostname: string): boolean {
  if (tls?.mode !== 'terminate' || tls.certificates.length === 0 || hostname === '') return true;
  return isCertified(hostname, tls.certificates);
}
