import { NGINX_DIALECT } from '../../annotations/nginx/nginx-dialect.js';
import type { ClaimedIngress } from '../../claimed-ingresses.js';
import type { Finding } from '../finding.js';

/** A way in which the gateway serves an Ingress differently from ingress-nginx, although nothing is wrong with it. */
export interface Difference extends Finding {
  readonly member: ClaimedIngress;
}

/** The Ingresses of one class that have a rule for each host, in the order of ingress-nginx. */
export type IngressesByHost = ReadonlyMap<string, readonly ClaimedIngress[]>;

export function differs(member: ClaimedIngress, what: string, message: string): Difference {
  return { member, what, message, effect: 'different' };
}

/** Returns the value of an ingress-nginx annotation, or `''` if the Ingress does not have it. */
export function annotationOf({ ingress }: ClaimedIngress, name: string): string {
  return ingress.metadata.annotations?.[NGINX_DIALECT.prefix + name]?.trim() ?? '';
}
