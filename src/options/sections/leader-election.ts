import { Type } from '@sinclair/typebox';

import { section, value } from '../fields.js';
import { readDuration, readFlag, readName } from '../readers.js';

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
    enabled: value(readFlag, { default: true, meaning: 'only the holder of the Lease writes' }),
    namespace: Type.Optional(value(readName, { otherwise: "the pod's", meaning: 'where the Lease is' })),
    name: value(readName, { default: 'trickster-gateway-controller', meaning: 'its name' }),
    lease_duration: value(readDuration, {
      default: '15s',
      meaning: 'others wait this long for a silent holder',
    }),
    renew_deadline: value(readDuration, {
      default: '10s',
      meaning: 'a holder that could not renew for so long stops writing',
    }),
    retry_period: value(readDuration, { default: '2s', meaning: 'pause between tries' }),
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
