import type { Message } from '../../../shared/causes/problem-message.js';
import type { Condition } from '../../apis/meta.js';
import { condition } from './condition.js';

/** One constructor per outcome of a BackendTLSPolicy at a Gateway that uses its target. */
export const backendTlsConditions = {
  accepted: (): Condition => condition('Accepted', 'True', 'Accepted', 'The policy is accepted'),
  /** Another policy has some of its targets. */
  partlyConflicted: (problem: Message): Condition => condition('Accepted', 'True', 'Accepted', problem),
  conflicted: (problem: Message): Condition => condition('Accepted', 'False', 'Conflicted', problem),
  invalid: (problem: Message): Condition => condition('Accepted', 'False', 'Invalid', problem),
  noValidCaCertificate: (problem: Message): Condition =>
    condition('Accepted', 'False', 'NoValidCACertificate', problem),

  resolvedRefs: (): Condition =>
    condition('ResolvedRefs', 'True', 'ResolvedRefs', 'All references of the policy are resolved'),
  invalidCaCertificateRef: (problem: Message): Condition =>
    condition('ResolvedRefs', 'False', 'InvalidCACertificateRef', problem),
  invalidKind: (problem: Message): Condition => condition('ResolvedRefs', 'False', 'InvalidKind', problem),
} as const;
