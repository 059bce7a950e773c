import { parseDuration } from '../../util/text/duration.js';
import { nearest } from '../../util/text/nearest.js';
import {
  type ClassBackendSettings,
  mergeBackendSettings,
  stickyKeyProblem,
} from '../policies/backends/backend-settings.js';
import { BACKEND_PARAMETERS } from './class-backend-parameters.js';
import type { ClassControls } from './class-controls.js';
import { SERIES_PARAMETERS } from './class-series-parameters.js';
import type { SeriesParameters } from './series-parameters.js';

/** `kubernetes.defaults` and the ConfigMap of `GatewayClass.spec.parametersRef`: the same keys, the same meaning. */
export interface ClassParameters extends ClassControls, ClassBackendSettings, SeriesParameters {
  /** `service` dials the ClusterIP, `endpoint` the addresses of the EndpointSlices. */
  readonly routingMode: 'endpoint' | 'service';
  readonly addressing: Addressing;
  /** Keys, or prefixes that end in `*`, of the annotations that a Gateway may put on its Service. */
  readonly serviceAnnotations?: readonly string[];
  /** Lifts the ownership of hosts between the namespaces of one Gateway namespace. */
  readonly crossNamespacePaths: boolean;
  /** HTTPRoutes and GRPCRoutes may share a hostname on a listener. */
  readonly allowMixedRoutes: boolean;
  /** Policies may take requests out of access log and traces. */
  readonly optionalTelemetry: boolean;
  readonly cacheName?: string;
  readonly negativeCacheName?: string;
  /** Time in ms an upstream has to answer. */
  readonly timeoutMs: number;
  /** Who gets the spans of requests; as a default also those of passes. */
  readonly tracingName?: string;
}

/** Where a Gateway's address comes from: the published Service, a Service of its own, or an AddressPool. */
type Addressing = 'shared' | 'service' | 'pool';

export const DEFAULT_CLASS_PARAMETERS: ClassParameters = {
  routingMode: 'endpoint',
  addressing: 'shared',
  crossNamespacePaths: false,
  allowMixedRoutes: false,
  optionalTelemetry: false,
  timeoutMs: 60_000,
};

/** Named sections of the configuration file that parameters and policies may point to. */
export interface ConfiguredNames {
  readonly caches: ReadonlySet<string>;
  readonly negativeCaches: ReadonlySet<string>;
  readonly tracers: ReadonlySet<string>;
  readonly healthChecks: ReadonlySet<string>;
  /** Those that a class can put before its routes, as `section/name`. */
  readonly controls: ReadonlySet<string>;
}

type ParsedParameters =
  | { readonly ok: true; readonly parameters: ClassParameters }
  | { readonly ok: false; readonly problems: readonly ParameterProblem[] };

export interface ParameterProblem {
  readonly key: string;
  readonly problem: string;
}

/** Reads the keys of a ConfigMap (or of the configuration file) over `base`. Every bad key is reported. */
export function parseClassParameters(
  values: Readonly<Record<string, string>>,
  base: ClassParameters,
  names: ConfiguredNames,
): ParsedParameters {
  const problems: ParameterProblem[] = [];
  let parameters = base;
  for (const key of Object.keys(values).sort()) {
    const parameter = CLASS_PARAMETERS.get(key);
    const result = parameter ? parameter.read((values[key] ?? '').trim(), names) : unknownKey(key);
    if (typeof result === 'string') problems.push({ key, problem: result });
    else parameters = mergeBackendSettings(parameters, result);
  }
  const stickyProblem = stickyKeyProblem(parameters.sticky, parameters.stickyKey);
  if (stickyProblem !== undefined) problems.push({ key: 'sticky_key', problem: stickyProblem });
  return problems.length === 0 ? { ok: true, parameters } : { ok: false, problems };
}

/** What a key sets, or what is wrong with its value. */
type Reader = (text: string, names: ConfiguredNames) => Partial<ClassParameters> | string;

interface ClassParameter {
  readonly read: Reader;
  /** For docs/reference/class-parameters.md. */
  readonly meaning: string;
  readonly default?: string;
}

/** Every key, by name. */
export const CLASS_PARAMETERS: ReadonlyMap<string, ClassParameter> = new Map<string, ClassParameter>([
  [
    'routing_mode',
    {
      read: oneOf(['endpoint', 'service'], (routingMode) => ({ routingMode })),
      default: 'endpoint',
      meaning: '`endpoint` dials the addresses of EndpointSlices, `service` the ClusterIP',
    },
  ],
  [
    'addressing',
    {
      read: oneOf(['shared', 'service', 'pool'], (addressing) => ({ addressing })),
      default: 'shared',
      meaning:
        "where a Gateway's address comes from: `shared` the published Service, `service` one of its own ([addresses](../getting-started/install.md#gateway-addresses)), `pool` an AddressPool",
    },
  ],
  [
    'service_annotations',
    {
      read: (text) => ({ serviceAnnotations: text.split(/[\s,]+/).filter((key) => key !== '') }),
      meaning:
        'Comma-separated keys, or prefixes that end in `*`, of the annotations that a Gateway may set on its own Service. By default, it may set any but inherited ones and those of external-dns',
    },
  ],
  [
    'cache_name',
    {
      read: (text, { caches }) => named(text, caches, 'caches') ?? { cacheName: text },
      meaning: 'cache of all routes of the class; set alone it turns caching on',
    },
  ],
  [
    'negative_cache_name',
    {
      read: (text, { negativeCaches }) =>
        named(text, negativeCaches, 'negative_caches') ?? { negativeCacheName: text },
      meaning: 'likewise',
    },
  ],
  [
    'timeout',
    {
      read: timeout,
      default: '60s',
      meaning:
        'how long a backend may take to begin its answer; `0s` is no limit ([timeouts](../concepts/timeouts-and-retries.md#timeouts))',
    },
  ],
  [
    'tracing_name',
    {
      read: (text, { tracers }) => named(text, tracers, 'tracing') ?? { tracingName: text },
      meaning:
        'tracer of all requests of the class; in `kubernetes.defaults` also of what the gateway does itself ([tracing](../guides/tracing.md))',
    },
  ],
  [
    'cross_namespace_paths',
    {
      read: flag((crossNamespacePaths) => ({ crossNamespacePaths })),
      default: 'false',
      meaning: 'several namespaces may serve paths of one host',
    },
  ],
  [
    'allow_mixed_routes',
    {
      read: flag((allowMixedRoutes) => ({ allowMixedRoutes })),
      default: 'false',
      meaning: 'HTTPRoutes and GRPCRoutes may share a host',
    },
  ],
  [
    'optional_telemetry',
    {
      read: flag((optionalTelemetry) => ({ optionalTelemetry })),
      default: 'false',
      meaning: 'policies and annotations may take requests out of access log and traces',
    },
  ],
  [
    'ip_acl_name',
    {
      read: control('ip_acls', (ipAclName) => ({ ipAclName })),
      meaning:
        'which addresses are let in, on all routes of the class ([access](../guides/class-controls.md))',
    },
  ],
  [
    'error_pages_name',
    {
      read: control('error_pages', (errorPagesName) => ({ errorPagesName })),
      meaning: 'what clients see instead of errors; policies have the first say about each status',
    },
  ],
  [
    'req_rewriter_name',
    {
      read: control('request_rewriters', (requestRewriterName) => ({ requestRewriterName })),
      meaning: 'changes of all requests that were let in',
    },
  ],
  [
    'rule_name',
    {
      read: control('rules', (ruleName) => ({ ruleName })),
      meaning:
        'what becomes of requests by something that they say ([rules](../guides/class-controls.md#rules))',
    },
  ],
  [
    'rate_limiter_name',
    {
      read: control('rate_limiters', (rateLimiterName) => ({ rateLimiterName })),
      meaning: 'how much may be asked, of all routes of the class together',
    },
  ],
  [
    'response_rate_name',
    {
      read: control('response_rates', (responseRateName) => ({ responseRateName })),
      meaning: 'how fast each response is, on all routes of the class',
    },
  ],
  [
    'authenticator_name',
    {
      read: control('authenticators', (authenticatorName) => ({ authenticatorName })),
      meaning:
        'who has to say who they are, on all routes of the class ([authentication](../concepts/authentication.md))',
    },
  ],
  ...BACKEND_PARAMETERS,
  ...SERIES_PARAMETERS,
]);

function oneOf<const V extends string>(
  values: readonly V[],
  set: (value: V) => Partial<ClassParameters>,
): Reader {
  return (text) => {
    const value = values.find((candidate) => candidate === text);
    return value === undefined ? `"${text}" is not one of ${values.join(', ')}` : set(value);
  };
}

function flag(set: (value: boolean) => Partial<ClassParameters>): Reader {
  return oneOf(['true', 'false'], (text) => set(text === 'true'));
}

function timeout(text: string): Partial<ClassParameters> | string {
  const timeoutMs = parseDuration(text);
  return timeoutMs === undefined ? `"${text}" is not a duration with a unit, such as 30s` : { timeoutMs };
}

function named(name: string, known: ReadonlySet<string>, section: string): string | undefined {
  return known.has(name) ? undefined : `"${name}" is not in ${section} of the configuration file`;
}

/** An entry of a section whose entries stand before routes. */
function control(section: string, set: (name: string) => ClassControls): Reader {
  return (text, { controls }) =>
    controls.has(`${section}/${text}`)
      ? set(text)
      : `"${text}" is not in ${section} of the configuration file`;
}

function unknownKey(key: string): string {
  const like = nearest(key, CLASS_PARAMETERS.keys());
  return like === undefined ? 'unknown key' : `unknown key, did you mean ${like}?`;
}
