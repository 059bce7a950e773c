/**
 * Active health checks, with one prober per process, in the main thread.
 *
 * It takes the upstreams of the served configuration, and writes its results to the shared endpoint table for
 * the workers, and to metrics. It probes only the endpoints of these upstreams, with the same protocol and
 * TLS settings as real requests.
 */
import type { Certificate } from '../../../shared/ir/tls.js';
import { backendNameOf, type HealthCheck, type Upstream } from '../../../shared/ir/upstream.js';
import type { Connector } from '../upstream/balanced-upstream.js';
import { addressOf } from '../../pipeline/exchange/attempts/endpoint-names.js';
import type { EndpointConnector } from '../../pipeline/exchange/backend/upstream.js';
import { isUnavailable } from '../../pipeline/exchange/backend/upstream.js';
import type { StreamEndpoint } from '../upstream/stream-endpoint.js';
import type { UpstreamRegistry } from '../upstream/upstream-registry.js';
import type { Transport } from '../../transport/transport.js';
import { ProbeLoop, type ProbeResult, type Verdict } from './probe-loop.js';
import { grpcProbe, httpProbe, type Probe, tcpProbe } from './probes.js';

export interface ProbedEndpoint {
  /** Key of the upstream. */
  readonly upstream: string;
  /** `address:port`. */
  readonly endpoint: string;
}

export interface HealthCheckServices {
  readonly transport: Transport;
  readonly http: UpstreamRegistry;
  readonly streams: UpstreamRegistry<StreamEndpoint>;
  readonly onResult: (probed: ProbedEndpoint, result: ProbeResult) => void;
  /** `problem` is undefined when the endpoint has recovered. */
  readonly onVerdict: (probed: ProbedEndpoint, problem: string | undefined) => void;
}

interface RunningCheck {
  readonly loop: ProbeLoop;
  /** The backend, the endpoint and the probe. It stays the same when other settings change the key of the upstream. */
  readonly subject: string;
}

export class HealthChecks {
  readonly #services: HealthCheckServices;
  readonly #loops = new Map<string, RunningCheck>();
  readonly #targets = new WeakMap<Upstream, Upstream>();

  constructor(services: HealthCheckServices) {
    this.#services = services;
  }

  /** Endpoints that stay keep their state. */
  apply(upstreams: readonly Upstream[], certificates: ReadonlyMap<string, Certificate>): void {
    const { http, streams } = this.#services;
    const probed = upstreams.filter((upstream) => upstream.health);
    const targets = probed.map((upstream) => this.#targetOf(upstream));
    http.apply(
      targets.filter(({ protocol }) => protocol !== 'stream'),
      certificates,
    );
    streams.apply(
      targets.filter(({ protocol }) => protocol === 'stream'),
      certificates,
    );
    const gone = new Map(this.#loops);
    let verdicts: ReadonlyMap<string, Verdict | undefined> | undefined;
    for (const { key, endpoints, health } of probed) {
      for (const endpoint of endpoints.map(addressOf)) {
        const id = `${key}|${endpoint}`;
        if (gone.delete(id) || !health) continue;
        verdicts ??= new Map([...this.#loops.values()].map(({ subject, loop }) => [subject, loop.verdict]));
        const subject = JSON.stringify([backendNameOf(key), endpoint, health.probe]);
        const loop = this.#start({ upstream: key, endpoint }, health, verdicts.get(subject));
        this.#loops.set(id, { loop, subject });
      }
    }
    for (const [id, { loop }] of gone) {
      loop.stop();
      this.#loops.delete(id);
    }
  }

  close(): void {
    for (const { loop } of this.#loops.values()) loop.stop();
    this.#loops.clear();
    this.#services.http.close();
    this.#services.streams.close();
  }

  /** Returns the upstream with the connection settings for probes, and with all endpoints regardless of their state. */
  #targetOf(upstream: Upstream): Upstream {
    const known = this.#targets.get(upstream);
    if (known) return known;
    const { key, endpoints, tls, refusal, connectTimeoutMs, health } = upstream;
    const target: Upstream = {
      key,
      endpoints,
      connectTimeoutMs: Math.min(connectTimeoutMs, health?.timeoutMs ?? connectTimeoutMs),
      protocol: protocolOf(upstream),
      ...(tls && { tls }),
      ...(refusal && { refusal }),
    };
    this.#targets.set(upstream, target);
    return target;
  }

  #start(probed: ProbedEndpoint, check: HealthCheck, verdict: Verdict | undefined): ProbeLoop {
    const { onResult, onVerdict } = this.#services;
    if (verdict) onVerdict(probed, verdict.problem);
    return new ProbeLoop({
      check,
      verdict,
      probe: () => this.#probe(probed, check),
      onResult: (result) => {
        onResult(probed, result);
      },
      onVerdict: (problem) => {
        onVerdict(probed, problem);
      },
    });
  }

  #probe(probed: ProbedEndpoint, check: HealthCheck): Probe {
    const { transport, http, streams } = this.#services;
    const { probe } = check;
    switch (probe.type) {
      case 'http':
        return httpProbe(reach<EndpointConnector>(http, probed), probe, check);
      case 'grpc':
        return grpcProbe(reach<EndpointConnector>(http, probed), probe, check);
      case 'tcp':
        return tcpProbe(transport, reach<StreamEndpoint>(streams, probed), check);
    }
  }
}

function protocolOf({ protocol, health }: Upstream): Upstream['protocol'] {
  switch (health?.probe.type) {
    case 'tcp':
      return 'stream';
    case 'grpc':
      return 'h2c';
    default:
      return protocol === 'stream' ? 'http' : protocol;
  }
}

/** Returns the connector to the endpoint. Throws the reason if there is none. */
function reach<C extends Connector>(
  registry: UpstreamRegistry<C>,
  { upstream, endpoint }: ProbedEndpoint,
): C {
  const choice = registry.get(upstream)?.choose(endpoint, undefined);
  if (!choice) throw new Error('the upstream is gone');
  if (isUnavailable(choice)) throw new Error(choice.reason);
  return choice;
}
