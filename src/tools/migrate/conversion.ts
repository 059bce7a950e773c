/** What the converters of all foreign kinds share: their input, their result, and the record of what was lost. */

import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { groupOfVersion } from '../../control-plane/apis/foreign-policy.js';
import { GATEWAY_GROUP } from '../../control-plane/apis/groups.js';
import type { Kind } from '../../control-plane/apis/kinds.js';
import { type KubernetesObject, keyOf } from '../../control-plane/apis/meta.js';
import { parseObject } from '../../control-plane/apis/validate.js';
import { isPermitted, type Referrer } from '../../control-plane/graph/references/reference-grant.js';
import type { ListenerSettings } from '../../shared/ir/listener.js';
import { isRecord } from '../../shared/util/is-record.js';

export type Fields = Readonly<Record<string, unknown>>;

export const ENVOY_GROUP = 'gateway.envoyproxy.io';
export const POLICY_GROUP = 'trickstercache.org';

export interface NamespacedObject extends KubernetesObject {
  readonly metadata: KubernetesObject['metadata'] & { readonly namespace: string };
}

/** An object of another implementation. Its spec is unchecked. */
export interface SourceObject extends NamespacedObject {
  readonly spec: Fields;
  /** The manifest has no namespace, so it may be applied to a namespace other than `default`. */
  readonly lacksNamespace?: boolean;
}

export type GeneratedObject = NamespacedObject & Fields;

export interface ConversionFinding {
  /** `Kind namespace/name`. */
  readonly object: string;
  readonly isOfGateway?: boolean;
  readonly message: string;
  /** Whether requests fail until the user acts. Otherwise they are served with a difference. */
  readonly isClosed: boolean;
}

export interface ConversionSettings {
  readonly controllerName: string;
  /** The class of the copied Gateways. */
  readonly gatewayClass: string;
  /** Only Gateways of this class are converted. */
  readonly fromClass?: string | undefined;
  /** The namespace of the Gateways for Traefik's Ingresses and IngressRoutes. */
  readonly gatewayNamespace: string;
  /** The ports of Traefik's entry points, as far as the user has described them. */
  readonly entryPoints: ReadonlyMap<string, number>;
  /** The kinds of the cluster that may not be listed, as `plural.group`. */
  readonly forbidden: readonly string[];
  /** Whether the input has all Deployments and DaemonSets of a cluster. */
  readonly hasAllWorkloads: boolean;
  /** The workloads, the issuers of cert-manager and the Ingresses of the input, as their documents state them. */
  readonly related: readonly SourceObject[];
  /** The files with patches or Helm values that may change Traefik's workload. */
  readonly overlays: readonly string[];
  /** The objects of this gateway's kinds whose creationTimestamp is not from the input, as `kind/namespace/name`. */
  readonly undated: ReadonlySet<string>;
  /** The objects of the files that cannot be read. A placeholder leaves the namespace undefined. */
  readonly skipped: readonly { readonly kind: string; readonly namespace?: string; readonly name?: string }[];
  /** Whether each copied Gateway gets an address of its own. */
  readonly hasOwnAddress: boolean;
  readonly listenerSettings: (port: number) => ListenerSettings;
  /** Whether the routes of several namespaces may share a hostname. */
  readonly sharesHosts: boolean;
}

interface GrantedObject {
  readonly kind?: string;
  readonly namespace: string;
  readonly name: string;
}

/** The input and the accumulated output of one run. */
export class Workspace {
  readonly objects = new Map<string, GeneratedObject>();
  readonly findings = new Map<string, ConversionFinding>();
  /** The foreign objects that a converter has read. */
  readonly used = new Set<string>();
  /** Each message names settings of Traefik that are missing from the input, and says how to add them. */
  readonly unread = new Set<string>();
  /** Whether some routes are converted without the settings of their Traefik. */
  assumesEntryPoints = false;
  /** The Ingress or IngressRoute of each HTTPRoute that replaces one, both as `Kind namespace/name`. */
  readonly sourceByRouteName = new Map<string, string>();
  /** The routes that a Middleware of an entry point closes. All objects are `Kind namespace/name`. */
  readonly closedByEntryPoints: { middleware: string; entryPoint: string; route: string }[] = [];
  readonly #sources: ReadonlyMap<string, SourceObject>;
  #takenNames = new Set<string>();

  constructor(
    readonly cluster: ClusterSnapshot,
    readonly sources: readonly SourceObject[],
    readonly settings: ConversionSettings,
  ) {
    this.#sources = new Map(
      sources.map((one) => [`${groupOfVersion(one.apiVersion)}/${describe(one)}`, one]),
    );
  }

  /** A workspace with the same input, for a conversion whose output may be discarded. */
  trial(): Workspace {
    return new Workspace(this.cluster, this.sources, this.settings);
  }

  /** Returns a workspace whose output is discarded, but whose object names stay reserved in this one. */
  discarded(): Workspace {
    const trial = this.trial();
    trial.#takenNames = this.#takenNames;
    return trial;
  }

  find(group: string, kind: string, namespace: string, name: string): SourceObject | undefined {
    return this.#sources.get(`${group}/${kind} ${namespace}/${name}`);
  }

  /** Reports that requests are served with a difference. */
  report(object: KubernetesObject, message: string): void {
    this.#addFinding(object, message, false);
  }

  /** Reports that requests fail until the user acts. */
  reportClosed(object: KubernetesObject, message: string): void {
    this.#addFinding(object, message, true);
  }

  #addFinding(object: KubernetesObject, message: string, isClosed: boolean): void {
    this.findings.set(`${describe(object)} ${message}`, {
      object: describe(object),
      message,
      isClosed,
      ...(object.kind === 'Gateway' && { isOfGateway: true }),
    });
  }

  add(object: GeneratedObject): void {
    this.objects.set(describe(object), object);
    this.#takenNames.add(describe(object));
  }

  /** Returns a name that no generated object of the kind has yet. */
  freeName(kind: string, namespace: string, wanted: string): string {
    const base = shortened(wanted, 240);
    let name = base;
    for (let number = 2; this.#takenNames.has(`${kind} ${namespace}/${name}`); number++)
      name = `${base}-${number}`;
    return name;
  }

  addPolicy(namespace: string, wanted: string, spec: Fields): void {
    const kind = 'TricksterTrafficPolicy';
    const metadata = { name: this.freeName(kind, namespace, wanted), namespace };
    this.add({ apiVersion: `${POLICY_GROUP}/v1alpha1`, kind, metadata, spec });
  }

  /** Whether a foreign or Gateway API object was allowed to refer to another object. */
  permits(from: NamespacedObject, to: Parameters<typeof isPermitted>[1]): boolean {
    const referrer = { group: groupOfVersion(from.apiVersion), kind: from.kind, ...from.metadata };
    return isPermitted(referrer, to, [...this.cluster.ReferenceGrant.values()]);
  }

  /** Lets a generated object refer to a Service or Secret that `source` could refer to. */
  grant(
    source: KubernetesObject,
    from: Referrer,
    { kind = 'Service', namespace, name }: GrantedObject,
  ): void {
    const to = { group: '', kind, name };
    if (isPermitted(from, { ...to, namespace }, [...this.cluster.ReferenceGrant.values()])) return;
    this.add({
      apiVersion: `${GATEWAY_GROUP}/v1beta1`,
      kind: 'ReferenceGrant',
      metadata: { name: `${name}.${from.kind.toLowerCase()}.${from.namespace}`, namespace },
      spec: { from: [from], to: [to] },
    });
    this.report(
      source,
      `a new ReferenceGrant lets every ${from.kind} in namespace ${from.namespace} use ${kind} ${namespace}/${name}`,
    );
  }
}

/** Where the result of a conversion applies. */
export interface Target {
  /** The namespace of the generated policies and routes. */
  readonly namespace: string;
  /** The kind of the route that gets the filters. */
  readonly routeKind: string;
}

/** What foreign objects amount to for one rule, or for all targets of a policy. */
export class Conversion {
  /** Parts of the spec of TricksterTrafficPolicies. */
  readonly policies: Fields[] = [];
  /** Filters that precede the rule's own. */
  readonly filters: Fields[] = [];
  /** Directives for `nginx.locationSnippet`. */
  readonly snippets: string[] = [];
  /**
   * The policies and filters in the order of their conversion. A snippet is listed as `redirect`, and each rewrite of
   * the URL as `urlRewrite`.
   */
  readonly steps: Fields[] = [];
  /** The objects that could not be converted, and without which the rule must not be served. */
  readonly blockers = new Set<KubernetesObject>();
  requestTimeout: string | undefined;
  /** Envoy Gateway translates the gRPC-Web calls of the rule. */
  hasGrpcWeb = false;
  /** The Traefik entry point whose Middlewares apply, if the target is a listener. */
  entryPoint: string | undefined;
  readonly workspace: Workspace;
  readonly target: Target;

  constructor(workspace: Workspace, namespace: string, routeKind = 'HTTPRoute') {
    this.workspace = workspace;
    this.target = { namespace, routeKind };
  }

  /** Returns a copy with the same policies and blockers, which can be closed without closing this conversion. */
  fork(moreBlockers: Iterable<KubernetesObject> = []): Conversion {
    const copy = new Conversion(this.workspace, this.target.namespace, this.target.routeKind);
    for (const policy of this.policies) copy.addPolicy(policy);
    for (const blocker of [...this.blockers, ...moreBlockers]) copy.blockers.add(blocker);
    return copy;
  }

  addPolicy(part: Fields): void {
    this.policies.push(part);
    this.steps.push(part);
  }

  addFilter(filter: Fields): void {
    this.filters.push(filter);
    this.steps.push(filter);
  }

  close(source: KubernetesObject, message: string): void {
    this.blockers.add(source);
    this.workspace.reportClosed(source, message);
  }

  /** Closes the target if the only document of an object that `source` refers to is unreadable. */
  require(source: KubernetesObject, kind: string, { namespace, name }: Omit<GrantedObject, 'kind'>): void {
    const { settings, cluster } = this.workspace;
    const isSkipped = settings.skipped.some(
      (one) => one.kind === kind && one.name === name && (one.namespace ?? namespace) === namespace,
    );
    const objects =
      kind === 'Secret' ? cluster.Secret : kind === 'Service' ? cluster.Service : cluster.ConfigMap;
    if (isSkipped && !objects.has(`${namespace}/${name}`))
      this.close(
        source,
        `refers to ${kind} ${namespace}/${name}, which is skipped: correct its document, or leave it out`,
      );
  }
}

/** A rule while it is converted. */
export interface RuleLocation {
  /** The object that the report names. */
  readonly route: NamespacedObject;
  /** Such as `spec.rules[0]`. */
  readonly path: string;
  readonly conversion: Conversion;
}

export function describe(object: KubernetesObject): string {
  return `${object.kind} ${keyOf(object)}`;
}

/** Removes the fields without a value, at any depth. */
export function compact(fields: Fields): Fields {
  const clean = (value: unknown): unknown =>
    Array.isArray(value) ? value.map(clean) : isRecord(value) ? compact(value) : value;
  return Object.fromEntries(
    Object.entries(fields).flatMap(([key, value]) => (value === undefined ? [] : [[key, clean(value)]])),
  );
}

export function valueAt(value: unknown, path: readonly (string | number)[]): unknown {
  return path.reduce<unknown>(
    (parent, key) => (typeof parent === 'object' && parent !== null ? Reflect.get(parent, key) : undefined),
    value,
  );
}

/** Cuts an object's name so that a suffix fits. A dot must not come before the suffix's hyphen. */
export function shortened(name: string, length: number): string {
  return name.slice(0, length).replace(/\.$/, '');
}

export function nonEmpty<T>(list: readonly T[]): readonly T[] | undefined {
  return list.length > 0 ? list : undefined;
}

/** Why the API server would reject an object with this spec. */
export function problemOf(kind: Kind, apiVersion: string, spec: Fields): string | undefined {
  const object = { apiVersion, kind, metadata: { name: 'a', namespace: 'a' }, spec: compact(spec) };
  const parsed = parseObject(kind, object, 'strict');
  const [problem] = 'problems' in parsed ? parsed.problems : [];
  return problem && `${problem.path} ${problem.message}`;
}

/** Why the API server would reject a TricksterTrafficPolicy with these fields. */
export function policyProblemOf(spec: Fields): string | undefined {
  const targetRefs = [{ kind: 'HTTPRoute', name: 'a' }];
  return problemOf('TricksterTrafficPolicy', `${POLICY_GROUP}/v1alpha1`, { targetRefs, ...spec });
}

/**
 * Packs parts into as few policy specs as possible. Lists are concatenated. A second address list or authentication starts
 * another policy, and so does `satisfy: any`, with which an allowed address would replace the authentication.
 */
export function joinPolicies(parts: readonly Fields[]): readonly Fields[] {
  const isAlone = ({ authentication }: Fields): boolean =>
    isRecord(authentication) && 'satisfy' in authentication;
  const specs: Record<string, unknown>[] = [];
  for (const part of parts) {
    const fits = (spec: Fields): boolean =>
      !isAlone(spec) &&
      Object.entries(part).every(
        ([key, value]) => !(key in spec) || key === 'backends' || Array.isArray(value),
      );
    const spec = isAlone(part) ? undefined : specs.find(fits);
    if (!spec) specs.push({ ...part });
    else
      for (const [key, value] of Object.entries(part)) {
        const before = spec[key];
        spec[key] = isRecord(value)
          ? { ...(isRecord(before) && before), ...value }
          : [before ?? [], value].flat();
      }
  }
  return specs;
}
