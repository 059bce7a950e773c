import type { ProblemRecord, WithMessage } from '../../shared/causes/problem-message.js';
import type { FieldProblem } from './validation/field-problem.js';

/** The parts of Kubernetes' meta/v1 that are read, and the Condition that is written. */
export interface ObjectMeta {
  readonly name: string;
  /** Absent on cluster-scoped kinds. */
  readonly namespace?: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly generation?: number;
  /** RFC 3339. */
  readonly creationTimestamp?: string;
  readonly deletionTimestamp?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** What every object has. */
export interface KubernetesObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ObjectMeta;
  /** The paths of fields that the API server accepts and this version cannot read. It is absent if there are none. */
  readonly unsupportedFields?: readonly string[];
  /** The paths of a traffic policy's fields that its author set and an older CRD dropped. */
  readonly prunedFields?: readonly string[];
  /** The first invalid field of a policy or filter that could be read only in part. Its targets fail closed. */
  readonly invalidField?: string;
  /** The reason why `invalidField` is invalid. It is absent for a file, whose problem is reported with its line. */
  readonly invalidReason?: string;
  /** The policy's invalid fields cannot affect TCP, TLS and UDP routes, so those routes are still served. */
  readonly failsOnlyHttp?: boolean;
  /** The first problem of each rule in detect mode that was left out of a traffic policy. */
  readonly skippedRules?: readonly FieldProblem[] | undefined;
  /** A new route that is not served yet, because its policy may still arrive. */
  readonly isPending?: boolean;
  /** A pending route that refuses the requests of its matches, so that no broader route gets them. */
  readonly holdsMatches?: boolean;
  /** A deleted object that still applies. */
  readonly isDeleted?: boolean;
  /** Stands for a policy that a restore has not brought back. Its targets fail closed. */
  readonly isAwaited?: boolean;
}

export interface Condition extends WithMessage<ProblemRecord> {
  readonly type: string;
  readonly status: 'True' | 'False' | 'Unknown';
  /** CamelCase. */
  readonly reason: string;
  /** One sentence that names the object and field at fault; at most 32 KiB. */
  readonly message: string;
}

/** A condition as it stands in a status: translation knows the generation, the writer the time. */
export interface StoredCondition extends Condition {
  readonly observedGeneration?: number;
  readonly lastTransitionTime: string;
}

/** `namespace/name`, or `name` for cluster-scoped objects: the key of every map of objects. */
export function keyOf(object: KubernetesObject): string {
  const { namespace, name } = object.metadata;
  return namespace === undefined ? name : `${namespace}/${name}`;
}
