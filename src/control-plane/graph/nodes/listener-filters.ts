import type { Listener, ListenerFilter } from '../../apis/gateway/listener.js';
import { GATEWAY_GROUP } from '../../apis/groups.js';
import type { Condition } from '../../apis/meta.js';
import { isUnsupported, writtenValue } from '../../apis/unsupported-value.js';
import { listenerConditions } from '../conditions/listener.js';
import type { Scope } from '../context.js';
import { resolveBackend } from '../references/backend-ref.js';
import type { FilterNode } from './http-rule.js';

/** The pre-routing filters of a listener (GEP-5224), with their references resolved. */
interface ResolvedFilters {
  readonly filters: readonly FilterNode[];
  /** Why the listener is not accepted. */
  readonly refused?: Condition;
  /** A filter whose service cannot be resolved denies every request. */
  readonly unresolved?: Condition;
}

export function resolveListenerFilters(
  { protocol, filters }: Listener,
  { kind, namespace }: { readonly kind: string; readonly namespace: string },
  scope: Scope,
): ResolvedFilters {
  const requests = filters?.requests ?? [];
  const faults = requests.flatMap((filter, index) => {
    const fault = findFault(filter, protocol);
    return fault === undefined ? [] : [`filters.requests[${index}]: ${fault}`];
  });
  if (faults.length > 0)
    return { filters: [], refused: listenerConditions.unsupportedValue(faults.join('; ')) };
  const nodes = requests.flatMap(({ externalAuth }, index) => {
    if (!externalAuth) return [];
    const field = `filters.requests[${index}].externalAuth.backendRef`;
    const from = { kind: 'HTTPRoute', namespace, field, granted: { group: GATEWAY_GROUP, kind } } as const;
    const backend = resolveBackend(externalAuth.backendRef, from, scope);
    return [{ filter: { type: 'ExternalAuth', externalAuth } as const, backend }];
  });
  const problem = nodes.find(({ backend }) => backend.problem)?.backend.problem;
  if (!problem) return { filters: nodes };
  const outcome =
    problem.reason === 'RefNotPermitted'
      ? listenerConditions.refNotPermitted
      : listenerConditions.invalidFilterRef;
  return { filters: nodes, unresolved: outcome(problem.message) };
}

function findFault(
  { type, externalAuth, extensionRef }: ListenerFilter,
  protocol: string,
): string | undefined {
  if (protocol !== 'HTTP' && protocol !== 'HTTPS') return `filters are not allowed with protocol ${protocol}`;
  if (isUnsupported(type)) return `type "${writtenValue(type)}" is not supported`;
  if (type === 'ExtensionRef') return `ExtensionRef ${extensionRef?.kind ?? ''} is not supported`;
  if (!externalAuth) return 'type ExternalAuth needs externalAuth';
  return isUnsupported(externalAuth.protocol)
    ? `protocol "${writtenValue(externalAuth.protocol)}" is not supported`
    : undefined;
}
