import { Type } from '@sinclair/typebox';

import { section, value } from '../../shared/formats/options/fields.js';
import { readDuration, readFlag, readName } from '../../shared/formats/options/readers.js';

export interface LeaderElectionOptions {
  readonly enabled: boolean;
  /** Absent: the pod's. */
  readonly namespace?: string;
  readonly name: string;
  readonly leaseDurationMs: number;
  readonly renewDeadlineMs: number;
  readonly retryPeriodMs: number;
}

export const leaderElectionSection = section(
  {
    enabled: value(readFlag, {
      default: true,
      meaning: 'Only the replica that holds the Lease writes to the cluster.',
    }),
    namespace: Type.Optional(
      value(readName, { otherwise: "the pod's namespace", meaning: 'The namespace of the Lease.' }),
    ),
    name: value(readName, { default: 'trickster-gateway-controller', meaning: 'The name of the Lease.' }),
    lease_duration: value(readDuration, {
      default: '15s',
      meaning: 'How long other replicas wait before taking over an unrenewed Lease.',
    }),
    renew_deadline: value(readDuration, {
      default: '10s',
      meaning: 'A leader that cannot renew the Lease for this long stops writing.',
    }),
    retry_period: value(readDuration, {
      default: '2s',
      meaning: 'The interval between attempts to acquire or renew the Lease.',
    }),
  },
  (given): LeaderElectionOptions => ({
    enabled: given.enabled,
    ...(given.namespace !== undefined && { namespace: given.namespace }),
    name: given.name,
    leaseDurationMs: given.lease_duration,
    renewDeadlineMs: given.renew_deadline,
    retryPeriodMs: given.retry_period,
  }),
);
