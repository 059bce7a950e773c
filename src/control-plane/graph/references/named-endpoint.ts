/** A host that a namespaced object has named, as the engine dials it. */
export interface NamedEndpoint {
  readonly address: string;
  readonly port: number;
  /** Present when the name must not resolve to a loopback or link-local address outside of these networks. */
  readonly allowedLocalNetworks?: readonly string[];
}
