import type { WafObservation } from '../../../../shared/ir/waf-finding.js';

/** A firewall in detect mode. */
export interface ObservedFirewall {
  /** As in findings. */
  readonly policy: string;
  readonly origin: 'policy' | 'configuration' | 'annotations';
  /** The requests that it has inspected since the start. */
  readonly requests: number;
  /** As in `spec.waf`, without rules. */
  readonly settings: {
    readonly allowedMethods?: readonly string[] | undefined;
    readonly additionalContentTypes?: readonly string[] | undefined;
    readonly exclusions?: readonly object[] | undefined;
    readonly [other: string]: unknown;
  };
  /** Absent if the policy has more than its targets and these settings, so that they cannot replace it. */
  readonly targetRefs?: readonly object[] | undefined;
}

/** `GET /trickster/waf-observations` */
export interface TuningData {
  readonly firewalls: readonly ObservedFirewall[];
  readonly observations: readonly WafObservation[];
}

/** A client that has reached several replicas still counts once, because observations name their clients. */
export function mergeTuningData(replicas: readonly TuningData[]): TuningData {
  const firewalls = new Map<string, ObservedFirewall>();
  for (const one of replicas.flatMap((replica) => replica.firewalls))
    firewalls.set(one.policy, {
      ...one,
      requests: one.requests + (firewalls.get(one.policy)?.requests ?? 0),
    });
  return {
    firewalls: [...firewalls.values()],
    observations: replicas.flatMap(({ observations }) => observations),
  };
}

export const countClients = (items: readonly { readonly client: string }[]): number =>
  new Set(items.map(({ client }) => client)).size;

/** The groups, in the order of their keys. */
export function groupsOf<T>(
  items: readonly T[],
  keyOf: (item: T) => unknown,
): readonly (readonly [T, ...T[]])[] {
  const groups = new Map<string, [T, ...T[]]>();
  for (const item of items) {
    const key = JSON.stringify([keyOf(item)]);
    const group = groups.get(key);
    if (group) group.push(item);
    else groups.set(key, [item]);
  }
  return [...groups].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, group]) => group);
}
