import { Type } from '@sinclair/typebox';

import { section, value } from '../../shared/formats/options/fields.js';
import {
  integerWithin,
  readFlag,
  readName,
  readText,
  readWait,
  sizeFrom,
} from '../../shared/formats/options/readers.js';

/** The management port and the shutdown settings. */
export interface ManagementOptions {
  /** An empty string listens on all addresses. */
  readonly address: string;
  /** 0 selects a free port. */
  readonly port: number;
  /** The file with the bearer tokens that authorize actions, such as purges. */
  readonly tokenFile: string | undefined;
  /** Whether the tokens of Kubernetes users can authorize actions too. */
  readonly kubernetesTokens: boolean;
  /** The memory for the history of the tail. 0 turns it off. */
  readonly historyBytes: number;
  readonly shutdownDelayMs: number;
  readonly drainTimeoutMs: number;
}

export const managementSection = section(
  {
    listen_address: value(readText, {
      default: '127.0.0.1',
      meaning: "The listen address of the management port; `''` means all addresses.",
    }),
    listen_port: value(integerWithin(0, 65_535), {
      default: 8484,
      meaning:
        'The [management port](management-port.md), which serves probes, diagnostics and the dashboard.',
    }),
    token_file: Type.Optional(
      value(readName, {
        otherwise: 'no token',
        meaning:
          'A file with one token per line. The tokens authorize [`POST /trickster/purge`](../guides/purge.md#purge-across-namespaces) and [remote access](management-port.md#access).',
      }),
    ),
    kubernetes_tokens: value(readFlag, {
      default: false,
      meaning:
        'Also accepts Kubernetes tokens of users who can create CachePurges. Requires the ClusterRole `system:auth-delegator`.',
    }),
    history_size_bytes: value(sizeFrom(0), {
      default: '8Mi',
      meaning:
        'The memory in which each replica keeps [failed and slow requests](../guides/kubectl-plugin.md#find-a-past-error) for `tail --since`. 0 turns the history off.',
    }),
    shutdown_delay: value(readWait, {
      default: '0s',
      isLive: true,
      meaning:
        'After SIGTERM, how long the process still accepts connections. A pod [stays ready](../getting-started/install.md#behind-a-cloud-load-balancer) until the last 5 s. Without a cluster or with `hostNetwork`, the process reports unready at once. HTTP clients are asked in turn to reconnect, unless no other pod of `kubernetes.published_service` is ready. Without that Service, leave it at 0 for a single instance.',
    }),
    shutdown_drain_timeout: value(readWait, {
      default: '30s',
      isLive: true,
      meaning: 'After `shutdown_delay`, how long requests in flight have to finish.',
    }),
  },
  (given): ManagementOptions => ({
    address: given.listen_address,
    port: given.listen_port,
    tokenFile: given.token_file,
    kubernetesTokens: given.kubernetes_tokens,
    historyBytes: given.history_size_bytes,
    shutdownDelayMs: given.shutdown_delay,
    drainTimeoutMs: given.shutdown_drain_timeout,
  }),
);
