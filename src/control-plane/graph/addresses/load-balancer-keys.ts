/**
 * What the annotations of a Service mean to its load balancer. Inheritance, migration and conditions all read this table.
 * A key that is not in it may restrict access, so it is passed on, or its loss is reported.
 */

export const AWS = 'service.beta.kubernetes.io/aws-load-balancer-';
export const BETA = 'service.beta.kubernetes.io/';
export const SERVICE = 'service.kubernetes.io/';

/** Former prefixes, which are still read. */
const RENAMED = Object.entries({
  'metallb.universe.tf/': 'metallb.io/',
  'io.cilium/lb-ipam-': 'lbipam.cilium.io/',
  'external-dns.alpha.kubernetes.io/': 'external-dns.kubernetes.io/',
  [`${BETA}alicloud-`]: `${BETA}alibaba-cloud-`,
});

export function currentKeyOf(key: string): string {
  const renamed = RENAMED.find(([former]) => key.startsWith(former));
  return renamed ? key.replace(...renamed) : key;
}

/** If a Service has both spellings of a key, the current one applies. */
export function withCurrentKeys(
  annotations: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(annotations).map(([key, value]) => [
      currentKeyOf(key),
      annotations[currentKeyOf(key)] ?? value,
    ]),
  );
}

/** The keys that name one load balancer, its address or its DNS name, which two Services cannot share. */
const IDENTITIES: ReadonlySet<string> = new Set(
  Object.entries({
    [AWS]: 'name eip-allocations private-ipv4-addresses ipv6-addresses',
    [`${BETA}azure-`]:
      'load-balancer-ipv4 load-balancer-ipv6 pip-name pip-name-ipv6 dns-label-name pls-name pls-ip-configuration-ip-address',
    [BETA]: `alibaba-cloud-loadbalancer-id alibaba-cloud-loadbalancer-name alibaba-cloud-loadbalancer-ip
      alibaba-cloud-loadbalancer-hostname cce-load-balancer-id scw-loadbalancer-private-ip-ids do-loadbalancer-ip
      do-loadbalancer-name do-loadbalancer-hostname scw-loadbalancer-id scw-loadbalancer-ip-ids
      exoscale-loadbalancer-id exoscale-loadbalancer-name linode-loadbalancer-nodebalancer-id vultr-loadbalancer-id
      vultr-loadbalancer-label vultr-loadbalancer-hostname`,
    [SERVICE]: `loadbalance-id tke-existed-lbid qcloud-loadbalancer-vip ibm-load-balancer-cloud-provider-vpc-lb-name
      ibm-ingress-controller-public ibm-ingress-controller-private`,
    'networking.gke.io/': 'load-balancer-ip-addresses',
    'kubernetes.io/': 'elb.id elb.eip-id elb.custom-eip-id',
    'kubernetes.digitalocean.com/': 'load-balancer-id',
    'kubernetes.civo.com/': 'loadbalancer-id loadbalancer-name ipv4-address',
    'loadbalancer.openstack.org/': 'load-balancer-id load-balancer-address port-id hostname',
    'load-balancer.hetzner.cloud/': 'id name hostname ipv4 ipv6 private-ipv4 ipv4-rdns ipv6-rdns',
    'oci.oraclecloud.com/': 'reserved-ips',
    'oci-network-load-balancer.oraclecloud.com/': 'assigned-private-ipv4 assigned-ipv6',
    'metallb.io/': 'loadBalancerIPs ip-allocated-from-pool',
    'lbipam.cilium.io/': 'ips',
    'kube-vip.io/': 'loadbalancerIPs loadbalancerHostname vipHost hwaddr requestedIP',
    'purelb.io/': 'addresses allocated-from',
    'tailscale.com/': 'hostname',
  }).flatMap(([prefix, names]) => names.split(/\s+/).map((name) => prefix + name)),
);

export const EXTERNAL_DNS = 'external-dns.kubernetes.io/';

/** The annotation prefixes of tools that configure no load balancer. */
const TOOLS = [EXTERNAL_DNS, 'argocd.argoproj.io/', 'meta.helm.sh/', 'prometheus.io/', 'trickstercache.org/'];

/** The keys in which controllers store their state for one Service. */
const CONTROLLER_STATE: ReadonlySet<string> = new Set([
  'cloud.google.com/neg-status',
  'field.cattle.io/publicEndpoints',
  'networking.gke.io/backend-service',
  'networking.gke.io/target-pool',
  ...['client-token', 'sync-begin-time', 'sync-end-time'].map((name) => `service.cloud.tencent.com/${name}`),
  ...`backend-service firewall-rule firewall-rule-ipv6 firewall-rule-for-hc firewall-rule-for-hc-ipv6 healthcheck
    tcp-forwarding-rule tcp-forwarding-rule-ipv6 udp-forwarding-rule udp-forwarding-rule-ipv6 l3-forwarding-rule
    l3-forwarding-rule-ipv6 topology-mode topology-aware-hints`
    .split(/\s+/)
    .map((name) => SERVICE + name),
]);

/** Unknown keys that seem to name a load balancer. A Service that copied one could take over that load balancer. */
const LIKELY_IDENTITY =
  /(?:balancer-(?:id|name|ipv[46])|hostname|\/(?:name|id|ips|ipv[46])|loadbalancerips|-addresses|pip-name|dns-label-name|eip-allocations|ip-allocated-from-pool)$/i;

/** Unknown keys that seem to configure a load balancer. */
const LIKELY_SETTING =
  /load-?balanc|lb-?ipam|metallb|purelb|loxilb|kube-vip|tailscale|security-groups$|firewall-id$|(^|[./_-])[aens]?lb([./_-]|$)|^(service\.(beta\.)?kubernetes\.io|networking\.gke\.io|cloud\.google\.com)\//i;

/**
 * - `setting`: a second Service can have it too. So can every unknown key that does not look like an identity.
 * - `identity`, `bookkeeping`: it belongs to one Service
 * - `unclear`: it is unknown and looks like an identity, so it is not copied, and that must be reported
 */
export function roleOfKey(key: string): 'setting' | 'identity' | 'bookkeeping' | 'unclear' {
  if (IDENTITIES.has(currentKeyOf(key))) return 'identity';
  if (CONTROLLER_STATE.has(key) || isOfTool(key)) return 'bookkeeping';
  return LIKELY_IDENTITY.test(key) ? 'unclear' : 'setting';
}

/** Whether the name or the value of an annotation says that a load balancer is private. */
export function suggestsPrivate(key: string, value: string): boolean {
  return (
    /^(?:internal|private|intranet)$/i.test(value.trim()) ||
    (value === 'true' && /internal|private|intranet/i.test(key))
  );
}

/** Whether an annotation names the clients that a load balancer admits, or a firewall that does. */
export function filtersClients(key: string): boolean {
  return /source-ranges|security-group|firewall|\b(?:acl|allow|deny)/i.test(key);
}

/** The identity keys that only label a load balancer or record an allocation, and so select no address. */
const LABELING_KEYS = /(?:name|label|rdns|allocated-from(?:-pool)?|vipHost|hwaddr)$/i;

/** Whether an identity selects an existing load balancer or an address, which may be private. */
export function selectsAddress(key: string): boolean {
  return IDENTITIES.has(currentKeyOf(key)) && !LABELING_KEYS.test(key);
}

/** Whether an annotation chooses or configures a load balancer. */
export function configuresLoadBalancer(key: string, value: string): boolean {
  if (isOfTool(key) || /^(?:cert-manager\.io\/|external-dns\.)/.test(key)) return false;
  return IDENTITIES.has(currentKeyOf(key)) || LIKELY_SETTING.test(key) || suggestsPrivate(key, value);
}

/** Whether a Gateway may override this inherited annotation: a key under `service.kubernetes.io/` that does not make it private. */
export function isOverridable(key: string, inherited: string): boolean {
  return key.startsWith(SERVICE) && !suggestsPrivate(key, inherited);
}

function isOfTool(key: string): boolean {
  return TOOLS.some((prefix) => currentKeyOf(key).startsWith(prefix));
}
