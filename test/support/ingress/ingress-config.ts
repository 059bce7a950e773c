import type { GatewayPorts } from '../start-gateway.js';

/** Further keys are those of a configuration file. */
export interface IngressOptions {
  /** Further keys of `kubernetes.ingress`. */
  readonly ingress?: object;
  /** Further keys of `kubernetes.defaults`. */
  readonly defaults?: object;
  readonly kubernetes?: object;
  readonly [key: string]: unknown;
}

/** The `config` of a gateway that serves the Ingresses of ingress-nginx's class on its `http` and `https` ports. */
export function ingressConfig({ ingress, defaults = {}, kubernetes, ...sections }: IngressOptions = {}) {
  return ({ http, https }: GatewayPorts): object => ({
    kubernetes: {
      ...kubernetes,
      defaults,
      ingress: { controllers: ['k8s.io/ingress-nginx'], http_port: http, https_port: https, ...ingress },
    },
    ...sections,
  });
}
