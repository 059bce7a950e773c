import { addressControlsOfClass, controlsOfClass } from '../graph/nodes/class-controls.js';
import { DEFAULT_CLASS_PARAMETERS } from '../graph/nodes/class-parameters.js';
import type { Graph } from '../graph/graph.js';
import { reuseMap } from '../graph/memory/reuse-map.js';
import { StableValues } from '../graph/memory/memo.js';
import type { TelemetryNode } from '../graph/policies/telemetry-policy.js';
import type { PolicyTracing } from './policy-tracing.js';
import type { UpstreamFeatures } from './upstream-request.js';

/**
 * The parts of a Gateway that affect its routes and upstreams. Deliberately small, so that other changes to a
 * Gateway leave its routes unchanged.
 */
export interface GatewayFeatures extends UpstreamFeatures {
  /** `timeout` of the class, when it is not the default, which is the engine's as well. */
  readonly answerMs?: number;
  /** Name of a tracer of the configuration file. */
  readonly tracer?: string;
  /** The XTelemetryPolicy that replaces that tracer. */
  readonly tracing?: PolicyTracing;
  readonly optionalTelemetry?: boolean;
  readonly allowsFilters?: boolean;
  /** Keys of the controls that the class puts before every rule; absent: none. */
  readonly accessControls?: readonly string[];
  /** Those of them that also apply to TCP, TLS and UDP. */
  readonly addressControls?: readonly string[];
  /** Those of them that are in detect mode. */
  readonly detectingControls?: readonly string[];
}

/**
 * The features by Gateway (`namespace/name`). Each entry, and the map, keeps its identity while it is
 * unchanged.
 */
export class GatewayFeatureTable {
  readonly #stable = new StableValues<GatewayFeatures>();
  #features: ReadonlyMap<string, GatewayFeatures> = new Map();

  /** @param detecting the keys of the configured controls that are in detect mode. */
  of(graph: Graph, detecting: readonly string[]): ReadonlyMap<string, GatewayFeatures> {
    const features = new Map<string, GatewayFeatures>();
    for (const { node } of graph.gateways) {
      const { routingMode, timeoutMs, tracingName, optionalTelemetry } = node.parameters;
      const accessControls = controlsOfClass(node.parameters);
      const gatewayFeatures: GatewayFeatures = {
        routingMode,
        ...(node.clientCertificate && { clientCertificate: node.clientCertificate.key }),
        ...(accessControls.length > 0 && {
          accessControls,
          addressControls: addressControlsOfClass(node.parameters),
          detectingControls: accessControls.filter((key) => detecting.includes(key)),
        }),
        ...(timeoutMs !== DEFAULT_CLASS_PARAMETERS.timeoutMs && { answerMs: timeoutMs }),
        ...(optionalTelemetry && { optionalTelemetry }),
        ...(node.parameters.filters && { allowsFilters: true }),
        ...tracingOf(tracingName, graph.policies.telemetry.winners.get(node.id)),
      };
      features.set(node.id, this.#stable.keep(node.id, gatewayFeatures));
    }
    this.#stable.endGeneration();
    return (this.#features = reuseMap(this.#features, features));
  }
}

function tracingOf(
  tracer: string | undefined,
  policy: TelemetryNode | undefined,
): Pick<GatewayFeatures, 'tracer' | 'tracing'> {
  if (!policy?.tracing || policy.tracing.mode === 'ImplementationDefault')
    return tracer === undefined ? {} : { tracer };
  const { id, tracing: spec, collector } = policy;
  return collector ? { tracing: { id, spec, collector } } : {};
}
