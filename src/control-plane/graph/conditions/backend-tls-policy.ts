import { type Message, reportedAs } from '../../../shared/causes/problem-message.js';
import type { Condition } from '../../apis/meta.js';
import { condition, reporting } from './condition.js';

/** One constructor per outcome of a BackendTLSPolicy at a Gateway that uses its target. */
export const backendTlsConditions = {
  accepted: (): Condition => condition('Accepted', 'True', 'Accepted', 'The policy is accepted'),
  /** Another policy has some of its targets. */
  partlyConflicted: (problem: Message): Condition => ({
    ...condition('Accepted', 'True', 'Accepted', problem),
    ...reportedAs('Conflicted', problem),
  }),
  conflicted: (problem: Message): Condition => reporting('Accepted', 'False', 'Conflicted', problem),
  invalid: (problem: Message): Condition => reporting('Accepted', 'False', 'Invalid', problem),
  noValidCaCertificate: (problem: Message): Condition =>
    reporting('Accepted', 'False', 'NoValidCACertificate', problem),

  resolvedRefs: (): Condition =>
    condition('ResolvedRefs', 'True', 'ResolvedRefs', 'All references of the policy are resolved'),
  invalidCaCertificateRef: (problem: Message): Condition =>
    reporting('ResolvedRefs', 'False', 'InvalidCACertificateRef', problem),
  invalidKind: (problem: Message): Condition => reporting('ResolvedRefs', 'False', 'InvalidKind', problem),
} as const;
