import type { SecretBytes } from '../../shared/util/secret-bytes.js';
import type { ClassParameters, ConfiguredNames } from './nodes/class-parameters.js';

/** The startup options that affect how objects are evaluated. Each process has one such object. */
export interface GraphSettings {
  /** Filters are checked although no class allows them. The commands set it, because their files may lack the class. */
  readonly compilesAllFilters?: boolean;
  /** For `diff`: a Gateway with its own Service is served as it will be once the leader has written that Service. */
  readonly assumesOwnServices?: boolean;
  /** For commands that read no EndpointSlices: a canary Ingress gets its share as if its Service had a ready endpoint. */
  readonly assumesEndpoints?: boolean;
  /** Whether a leader writes the pool addresses to the status of Gateways, where all replicas read them. */
  readonly recordsAddresses?: boolean;
  /** Every pass assigns pool addresses anew. Files have no status, so a restart would undo what the process remembers. */
  readonly reassignsAddresses?: boolean;
  /** `spec.controllerName` of the GatewayClasses that are ours. */
  readonly controllerName: string;
  /** The ports that the process itself listens on. No listener gets them. */
  readonly reservedPorts: readonly ReservedPort[];
  /** `kubernetes.defaults` of the configuration file over the built-in defaults. */
  readonly defaults: ClassParameters;
  /** Instructions that the regular expressions of one namespace may compile to. */
  readonly maxNamespacePatternSize?: number;
  readonly names: ConfiguredNames;
  /** The `listeners` section of the configuration file, by port. */
  readonly listenerSettings?: (port: number) => { readonly proxyProtocol: boolean };
  /** `max_request_body_size_bytes` by key of the `listeners` section: `default` or a port. Negative means no limit. */
  readonly bodyLimits?: ReadonlyMap<string, number>;
  /** The loopback and link-local networks that objects may point at. Absent when objects come from files: all. */
  readonly allowedLocalNetworks?: readonly string[];
  /** Services (`namespace/name`) that a `url` of any namespace may name without a ReferenceGrant. */
  readonly sharedServices?: readonly string[];
  /** Whether Services of type ExternalName can be backends. */
  readonly allowsExternalNames?: boolean;
  /** See `IngressSettings.namesLocations`. It applies to the routes that were made from Ingresses. */
  readonly namesLocations?: boolean;
  /** The certificate of a listener that uses ACME, self-signed until one is issued. Absent in a cluster. */
  readonly automaticCertificate?: (hostname: string) => PemPair;
}

export interface PemPair {
  readonly chain: string;
  readonly privateKey: SecretBytes;
}

export interface ReservedPort {
  readonly port: number;
  /** Canonical IP address; absent: every address. */
  readonly address?: string;
}
