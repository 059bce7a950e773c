import { Type } from '@sinclair/typebox';

import { section, value } from '../fields.js';
import { integerWithin, readDuration, readFlag, readName, readText } from '../readers.js';

/** The port for operators, and how the process ends. */
export interface ManagementOptions {
  /** `''` is every address. */
  readonly address: string;
  /** 0 lets the system choose. */
  readonly port: number;
  /** Tokens that permit changes. */
  readonly tokenFile: string | undefined;
  /** Whether tokens of the cluster's users do. */
  readonly kubernetesTokens: boolean;
  readonly shutdownDelayMs: number;
  readonly drainTimeoutMs: number;
}

export const managementSection = section(
  {
    listen_address: value(readText, {
      default: '127.0.0.1',
      meaning: "of the management port; `''` is every address",
    }),
    listen_port: value(integerWithin(0, 65_535), {
      default: 8484,
      meaning:
        '`/trickster/ping`, `/trickster/ready`, `/trickster/config`, `/trickster/certificates`, `/trickster/status`, `/trickster/problems`, `/trickster/explain?url=…`, `/trickster/cache`, `POST /trickster/purge`',
    }),
    token_file: Type.Optional(
      value(readName, {
        otherwise: 'no such token',
        meaning: 'tokens, one a line, that permit `POST /trickster/purge` ([caching](../guides/purge.md))',
      }),
    ),
    kubernetes_tokens: value(readFlag, {
      default: false,
      meaning:
        'tokens of the cluster permit it as well, when their users may create CachePurges; needs the ClusterRole `system:auth-delegator`',
    }),
    shutdown_delay: value(readDuration, {
      default: '0s',
      isLive: true,
      meaning: 'after SIGTERM: not ready, but still accepting',
    }),
    shutdown_drain_timeout: value(readDuration, {
      default: '30s',
      isLive: true,
      meaning: 'then: time for requests in flight to end',
    }),
  },
  (given): ManagementOptions => ({
    address: given.listen_address,
    port: given.listen_port,
    tokenFile: given.token_file,
    kubernetesTokens: given.kubernetes_tokens,
    shutdownDelayMs: given.shutdown_delay,
    drainTimeoutMs: given.shutdown_drain_timeout,
  }),
);
