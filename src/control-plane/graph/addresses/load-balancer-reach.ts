/**
 * Whether a Service gets a private or a public load balancer. A manifest does not say which provider will read it, so
 * every provider judges the whole Service, and two Services are compared provider by provider.
 */

import type { Service } from '../../apis/core/service.js';
import {
  AWS,
  BETA,
  configuresLoadBalancer,
  SERVICE,
  suggestsPrivate,
  withCurrentKeys,
} from './load-balancer-keys.js';

/** From the narrowest to the widest. */
const REACHES = ['private', 'unknown', 'public'] as const;
type Reach = (typeof REACHES)[number];

/** By provider. A provider is left out if it treats the Service like one without any settings. */
export type Reaches = Readonly<Record<string, Reach>>;

type Annotations = Readonly<Record<string, string>>;
type Spec = Pick<Service['spec'], 'loadBalancerClass'>;
type Provider = (annotations: Annotations, spec: Spec) => Reach;

export const PRIVATE_ADDRESS =
  /^(10\.|127\.|192\.168\.|172\.(1[6-9]|2\d|3[01])\.|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7])\.|f[cd][\da-f]{2}:|::1$)/i;

const privateIf = (isPrivate: boolean): Reach => (isPrivate ? 'private' : 'public');
/** The spellings that Go's `strconv.ParseBool` reads as true. */
const isTrue = (value = ''): boolean => ['1', 't', 'T', 'true', 'True', 'TRUE'].includes(value);

/**
 * The built-in provider reads only `internal`, and is public by default. The AWS Load Balancer Controller prefers
 * `scheme`, and without either key keeps the scheme of an existing load balancer. Its webhook may also claim a Service
 * that does not ask for it.
 */
function aws(annotations: Annotations, { loadBalancerClass = '' }: Spec): Reach {
  const [type = '', scheme, internal = ''] = ['type', 'scheme', 'internal'].map(
    (name) => annotations[AWS + name],
  );
  const asksForController =
    ['service.k8s.aws/nlb', 'eks.amazonaws.com/nlb'].includes(loadBalancerClass) ||
    ['external', 'nlb-ip'].includes(type);
  if (scheme === 'internet-facing') return 'public';
  if (asksForController) {
    if (scheme === 'internal') return 'private';
    return internal === '' ? 'unknown' : privateIf(isTrue(internal));
  }
  if (!['', 'false'].includes(internal)) return 'private';
  return scheme === 'internal' ? 'unknown' : 'public';
}

function google(annotations: Annotations, { loadBalancerClass = '' }: Spec): Reach {
  const ofClass = /^networking\.gke\.io\/l4-regional-(internal|external)/.exec(loadBalancerClass)?.[1];
  const type =
    ofClass ??
    annotations['networking.gke.io/load-balancer-type'] ??
    annotations['cloud.google.com/load-balancer-type'];
  return privateIf(type === 'Internal' || type === 'internal');
}

/** Oracle's network load balancers and its other load balancers each read only their own key. */
function oracle(annotations: Annotations): Reach {
  const isNetwork = annotations['oci.oraclecloud.com/load-balancer-type']?.toLowerCase() === 'nlb';
  const key = isNetwork
    ? 'oci-network-load-balancer.oraclecloud.com/internal'
    : `${BETA}oci-load-balancer-internal`;
  return privateIf(isTrue(annotations[key]));
}

/** The IPv6 address of a network load balancer has a switch of its own, which is private by default. */
function alibaba(annotations: Annotations): Reach {
  if (annotations[`${BETA}alibaba-cloud-loadbalancer-ipv6-address-type`]?.toLowerCase() === 'internet')
    return 'public';
  if (annotations[`${BETA}alibaba-cloud-loadbalancer-id`]) return 'unknown';
  return privateIf(annotations[`${BETA}alibaba-cloud-loadbalancer-address-type`] === 'intranet');
}

function tencent(annotations: Annotations): Reach {
  if (annotations[`${SERVICE}tke-existed-lbid`]) return 'unknown';
  return privateIf(Boolean(annotations[`${SERVICE}qcloud-loadbalancer-internal-subnetid`]));
}

function huawei({ 'kubernetes.io/elb.autocreate': created }: Annotations): Reach {
  return created === undefined ? 'unknown' : privateIf(/"type"\s*:\s*"inner"/.test(created));
}

/** A Service does not show the addresses of a pool, so only fixed addresses decide. */
function ofAddresses(list: string | undefined): Reach {
  return list ? privateIf(list.split(',').every((one) => PRIVATE_ADDRESS.test(one.trim()))) : 'unknown';
}

const PROVIDERS = Object.entries<Provider>({
  AWS: aws,
  'Google Cloud': google,
  'Oracle Cloud': oracle,
  'Alibaba Cloud': alibaba,
  'Tencent Cloud': tencent,
  'Huawei Cloud': huawei,
  Azure: (all) => privateIf(all[`${BETA}azure-load-balancer-internal`] === 'true'),
  'Baidu Cloud': (all) => privateIf(all[`${BETA}cce-load-balancer-internal-vpc`] === 'true'),
  DigitalOcean: (all) => privateIf(all[`${BETA}do-loadbalancer-network`] === 'INTERNAL'),
  Hetzner: (all) => privateIf(isTrue(all['load-balancer.hetzner.cloud/disable-public-network'])),
  'IBM Cloud': (all) => privateIf(all[`${SERVICE}ibm-load-balancer-cloud-provider-ip-type`] === 'private'),
  OpenStack: (all) => privateIf(all[`${BETA}openstack-internal-load-balancer`] === 'true'),
  Scaleway: (all) => privateIf(isTrue(all[`${BETA}scw-loadbalancer-private`])),
  'Yandex Cloud': (all) => privateIf(all['yandex.cloud/load-balancer-type'] === 'internal'),
  MetalLB: (all) => ofAddresses(all['metallb.io/loadBalancerIPs']),
});
const DEFAULTS: Reaches = Object.fromEntries(PROVIDERS.map(([name, judge]) => [name, judge({}, {})]));

/** The annotation keys of the providers in `PROVIDERS`. */
const KNOWN_PROVIDER_KEYS =
  /\/(?:aws-|azure-|oci-|ali|cce-|do-|scw-|openstack-|ibm-|qcloud-)|(?:gke\.io|google\.com|oraclecloud\.com|hetzner\.cloud|yandex\.cloud)\//;

/** Evaluates a Service once for each provider. */
export function reachesOf(written: Annotations = {}, spec: Spec = {}): Reaches {
  const annotations = withCurrentKeys(written);
  const judged = PROVIDERS.map(([name, judge]) => [name, judge(annotations, spec)] as const);
  const reaches = Object.fromEntries(judged.filter(([name, reach]) => reach !== DEFAULTS[name]));
  // An annotation of an unknown provider may suggest a private load balancer. Each gets its own entry in the result, so that
  // the removal of one is noticed while another remains.
  const isHint = (key: string, value: string): boolean =>
    (!KNOWN_PROVIDER_KEYS.test(key) && suggestsPrivate(key, value)) ||
    (!isPrivate(reaches) && (isPrivateList(value) || (key === `${AWS}scheme` && value === 'internal')));
  const hints = Object.entries(annotations)
    .filter((entry) => configuresLoadBalancer(...entry) && isHint(...entry))
    .map(([key]) => [`the provider of ${key}`, 'private'] as const);
  return { ...reaches, ...Object.fromEntries(hints) };
}

/** Private addresses, or source ranges that begin with a private one and do not admit everyone. */
function isPrivateList(value: string): boolean {
  const isNarrow = (one: string): boolean => PRIVATE_ADDRESS.test(one) || /\/[1-9]\d*$/.test(one);
  return PRIVATE_ADDRESS.test(value) && value.split(',').every((one) => isNarrow(one.trim()));
}

export function isPrivate(reaches: Reaches): boolean {
  return Object.values(reaches).includes('private');
}

export interface Widening {
  readonly provider: string;
  readonly from: Reach;
  readonly to: Reach;
}

/** The providers on which more clients may reach the second Service than the first. */
export function wideningsOf(before: Reaches, after: Reaches): readonly Widening[] {
  // The annotations of unknown providers are ignored if a known provider now finds the Service private.
  const becomesPrivate = PROVIDERS.some(([name]) => after[name] === 'private' && before[name] !== 'private');
  return Object.keys({ ...DEFAULTS, ...(!becomesPrivate && before) })
    .map((provider) => {
      const plain = DEFAULTS[provider] ?? 'unknown';
      return { provider, from: before[provider] ?? plain, to: after[provider] ?? plain };
    })
    .filter(({ from, to }) => REACHES.indexOf(to) > REACHES.indexOf(from));
}

/** If the added annotations together make a private load balancer public, returns the first key with which it is public. */
export function findOpeningKey(
  { annotations, spec }: { readonly annotations: Annotations; readonly spec: Spec },
  added: readonly (readonly [key: string, value: string])[],
): string | undefined {
  const before = reachesOf(annotations, spec);
  const opens = (some: typeof added): boolean =>
    wideningsOf(before, reachesOf({ ...annotations, ...Object.fromEntries(some) }, spec)).some(
      ({ from, to }) => from === 'private' && to === 'public',
    );
  return opens(added) ? added.find((_, index) => opens(added.slice(0, index + 1)))?.[0] : undefined;
}
