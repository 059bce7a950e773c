import { parseObjectKey } from '../../shared/formats/object-keys.js';
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { selectedTargets } from '../../control-plane/graph/policies/selected-targets.js';
import type { ObjectSummary, PolicyView } from '../management/api/routes.js';
import type { PlannedStatus, StatusPlan } from '../../control-plane/planning/status-plan.js';
import { objectId } from './object-ids.js';
import { objectSummary } from './related-objects.js';
import { policySettings } from './settings.js';

export const POLICY_KINDS = [
  'TricksterTrafficPolicy',
  'TricksterCachePolicy',
  'BackendTLSPolicy',
  'XBackendTrafficPolicy',
  'XTelemetryPolicy',
] as const;

/** Finds the policy objects that are attached to a target. The configuration has their merged settings, but not their names. */
export class PolicyIndex {
  readonly #services: ClusterSnapshot['Service'];
  /** Policy ids by `Kind/namespace/name[/section]` of the target. */
  readonly #byTarget = new Map<string, string[]>();
  readonly #policies = new Map<string, { readonly spec: object; readonly targets: readonly string[] }>();

  constructor(cluster: ClusterSnapshot, statuses: StatusPlan) {
    this.#services = cluster.Service;
    const losers = new Set(statuses.flatMap(conflictsOf));
    for (const kind of POLICY_KINDS) {
      for (const { metadata, spec } of cluster[kind].values()) {
        const id = objectId({ kind, ...metadata });
        const targets = [...(spec.targetRefs ?? []), ...selectedTargets({ metadata, spec }, cluster)].map(
          (ref) => targetKey(metadata.namespace, ref),
        );
        this.#policies.set(id, { spec, targets });
        for (const target of targets.filter((each) => !losers.has(id) && !losers.has(`${id} ${each}`)))
          this.#byTarget.set(target, [...(this.#byTarget.get(target) ?? []), id]);
      }
    }
  }

  attachedTo(target: string, attachedTo: string): readonly PolicyView[] {
    return (this.#byTarget.get(target) ?? []).map((id) => ({
      id,
      attachedTo,
      settings: policySettings(this.#policies.get(id)?.spec ?? {}),
    }));
  }

  summaries(): readonly ObjectSummary[] {
    return [...this.#policies].map(([id, { spec, targets }]) =>
      objectSummary(id, policySettings(spec), targets),
    );
  }

  /** `backend` is `Service/namespace/name/port`. */
  ofBackend(backend: string): readonly PolicyView[] {
    const { namespace, name, section: port } = parseObjectKey(backend);
    const service = `Service/${namespace}/${name}`;
    const named = this.#services
      .get(`${namespace}/${name}`)
      ?.spec.ports.find((each) => String(each.port) === port);
    return [
      ...this.attachedTo(service, 'Service'),
      ...this.attachedTo(`${service}/${named?.name ?? ''}`, 'Service port'),
    ];
  }
}

function targetKey(
  namespace: string,
  ref: { readonly kind: string; readonly name: string; readonly sectionName?: string },
): string {
  return `${ref.kind}/${namespace}/${ref.name}${ref.sectionName === undefined ? '' : `/${ref.sectionName}`}`;
}

/** `POLICY TARGET` where an older policy has won the target. The ancestors of a Gateway API policy are not its targets, so it loses as a whole. */
function conflictsOf({ object, status }: PlannedStatus): readonly string[] {
  if (status.shape !== 'policy') return [];
  const id = objectId(object);
  return status.ancestors
    .filter(({ conditions }) => conditions.some(({ reason }) => reason === 'Conflicted'))
    .map(({ ancestorRef }) =>
      object.kind.startsWith('Trickster') ? `${id} ${targetKey(object.namespace, ancestorRef)}` : id,
    );
}
