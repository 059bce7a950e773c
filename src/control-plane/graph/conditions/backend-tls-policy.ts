import { type Message, reportedAs } from '../../../shared/causes/problem-message.js';
import type { Condition } from '../../apis/meta.js';
import { condition, reporter } from './condition.js';

/** One constructor per outcome of a BackendTLSPolicy at a Gateway that uses its target. */
export const backendTlsConditions = {
  accepted: (): Condition => condition('Accepted', 'True', 'Accepted', 'The policy is accepted'),
  /** Another policy has some of its targets. */
  partlyConflicted: (problem: Message): Condition => ({
    ...condition('Accepted', 'True', 'Accepted', problem),
    ...reportedAs('Conflicted', problem),
  }),
  conflicted: reporter('Accepted', 'False', 'Conflicted'),
  invalid: reporter('Accepted', 'False', 'Invalid'),
  noValidCaCertificate: reporter('Accepted', 'False', 'NoValidCACertificate'),

  resolvedRefs: (): Condition =>
    condition('ResolvedRefs', 'True', 'ResolvedRefs', 'All references of the policy are resolved'),
  invalidCaCertificateRef: reporter('ResolvedRefs', 'False', 'InvalidCACertificateRef'),
  invalidKind: reporter('ResolvedRefs', 'False', 'InvalidKind'),
} as const;
