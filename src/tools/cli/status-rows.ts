import type { StoredCondition } from '../../control-plane/apis/meta.js';
import type { ObjectRef, ParentReference } from '../../control-plane/apis/object-ref.js';
import { objectId } from '../../operations/diagnostics/object-ids.js';
import { countText, labelOf } from '../../operations/management/api/format.js';

/** One element of `/trickster/status`. */
export interface ShownStatus {
  readonly object: ObjectRef;
  /** The kind decides which members are present. */
  readonly status: {
    readonly conditions?: readonly StoredCondition[];
    readonly listeners?: readonly Part[];
    readonly parents?: readonly Part[];
    readonly ancestors?: readonly Part[];
    /** The whole status of an Ingress. */
    readonly loadBalancer?: {
      readonly ingress?: readonly { readonly ip?: string; readonly hostname?: string }[];
    };
  };
}

interface Part {
  readonly name?: string;
  readonly attachedRoutes?: number;
  readonly parentRef?: ParentReference;
  readonly ancestorRef?: ParentReference;
  readonly conditions?: readonly StoredCondition[];
}

export interface StatusRow {
  readonly title: string;
  readonly conditions: readonly StoredCondition[];
  /** Problems of the whole object are shown in the object's own row. */
  readonly listener?: string | undefined;
}

/** One row for the object, and one for each of its listeners, parents and ancestors. */
export function statusRows({ object, status }: ShownStatus): readonly StatusRow[] {
  const name = labelOf(objectId(object));
  const { conditions, listeners = [], parents = [], ancestors = [], loadBalancer } = status;
  const addresses =
    loadBalancer?.ingress?.flatMap(({ ip, hostname }) => ip ?? hostname ?? []).join(', ') ?? '';
  return [
    ...(loadBalancer ? [{ title: name + (addresses && ` at ${addresses}`), conditions: [] }] : []),
    // The top-level conditions of a policy repeat those of its ancestors.
    ...(conditions && ancestors.length === 0 ? [{ title: name, conditions }] : []),
    ...[...listeners, ...parents, ...ancestors].map((part) => ({
      title: `${name} ${describePart(part)}`,
      conditions: part.conditions ?? [],
      listener: part.name,
    })),
  ];
}

function describePart({ name, attachedRoutes = 0, parentRef, ancestorRef }: Part): string {
  const reference = parentRef ?? ancestorRef;
  if (!reference) return `listener ${name ?? ''} (${countText(attachedRoutes, 'route')})`;
  const section = reference.sectionName === undefined ? '' : `/${reference.sectionName}`;
  return `${parentRef ? 'on' : 'for'} ${reference.kind} ${reference.name}${section}`;
}
