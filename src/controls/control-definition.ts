/**
 * A control is defined once. Its field in the policy schema, its section of the configuration file, its class
 * parameter, its position among the controls of a rule and what the tools say about it derive from that definition.
 */
import type { StaticDecode, TRecord, TSchema, TString } from '@sinclair/typebox';

import { type Message, messageText, problemsIn, type WithMessage } from '../shared/causes/problem-message.js';
import type { BackendObjectReference } from '../control-plane/apis/gateway/references.js';
import type { Described } from '../control-plane/apis/schema.js';
import type { FieldProblem } from '../control-plane/apis/validation/field-problem.js';
import { named } from '../shared/formats/options/fields.js';
import type { AccessControl, AccessControlTypes, ServiceAddress } from '../shared/ir/access-control.js';
import type { CacheEffect } from '../shared/ir/cache-owner.js';
import type { GeoDatabase } from '../shared/ir/geoip.js';
import type { ControlRole, Stage } from '../shared/ir/request-order.js';
import type { ClientTrust } from '../shared/ir/tls.js';
import type { Upstream } from '../shared/ir/upstream.js';
import { isRecord } from '../shared/util/is-record.js';
import type { FilterControl } from './filter/config.js';
import type { ProblemId } from '../shared/causes/object-problems.js';

export interface ControlDefinition {
  readonly stage: Stage;
  /** The configuration types that this definition builds. */
  readonly types: { readonly [T in AccessControl['type']]?: ControlDescription<AccessControlTypes[T]> };
  readonly policy?: PolicyField;
  readonly config?: ConfigSection;
  /** Controls that follow from another definition's policy field, and run in a different stage. */
  derive?(context: PolicyContext): readonly AccessControl[];
}

/** What translation, the cache, `diff`, `explain` and the dashboard know about a control. */
export interface ControlDescription<C = AccessControl> extends CacheEffect {
  /** The name that users know it by, such as "IP ACL". */
  readonly title: string;
  readonly role: ControlRole;
  /** See `RuleControl.isSelfContained`. By default, the guards of more trusted owners run before the control. */
  isSelfContained?(control: C): boolean;
  /** See `RuleControl.isDetecting`. By default, the field of that name decides. */
  isDetecting?(control: C): boolean;
  /** See `RuleControl.alwaysRedirects`. */
  alwaysRedirects?(control: C): boolean;
  /** See `RuleControl.onlyRedirects`. */
  onlyRedirects?(control: C): boolean;
  /** Replaces `title` for a control that is an object of its own. */
  nameOf?(control: C): string;
  /** Whether removing it lets requests through that it denies now. */
  protects(control: C): boolean;
  /** It is no step of a rule, but holds what several other controls refer to by its key. */
  readonly isData?: boolean;
  /** Whether `after` allows a request that `before` denies. Undefined or absent if that cannot be decided. */
  weakens?(before: C, after: C): boolean | undefined;
  /** The services that it calls. Those outside the cluster get their upstreams from this list. */
  services?(control: C): readonly ServiceAddress[];
}

/**
 * Keeps the literal names of a definition, from which the types of the policy and the options derive.
 *
 * @example
 * // The policy field `denyMethods: { methods: [TRACE] }`. `config.ts` declares the type `method-acl`.
 * export const methodAcl = defineControl({
 *   stage: 'access',
 *   types: {
 *     'method-acl': { title: 'method ACL', role: 'check', affectsCache: false, protects: () => true },
 *   },
 *   policy: policyField({
 *     field: 'denyMethods',
 *     schema: Type.Optional(
 *       Type.Object(
 *         { methods: atomicList(Type.String({ maxLength: 32 }), { maxItems: 16, description: 'They get 403.' }) },
 *         { description: 'Denies requests by their method.' },
 *       ),
 *     ),
 *     publicFields: ['denyMethods.methods'],
 *     build: ({ methods }, { id }) => [{ key: `method-acl/${id}`, type: 'method-acl', methods }],
 *   }),
 * });
 */
export function defineControl<const D extends ControlDefinition>(definition: D): D {
  return definition;
}

/** How a part of a policy is checked, and what it refers to. `Spec` is the part as written. */
export interface SpecChecks<Spec> {
  /** What the CEL rules of the schema say. No API server validates a policy from a file. */
  problems?(spec: Spec): Iterable<FieldProblem>;
  /** The names of the Secrets that `resolve` reads. Only these are watched. */
  secrets?(spec: Spec): readonly (string | undefined)[];
  /** The RE2 patterns, with their field paths. They are checked, and count towards the namespace's limit. */
  patterns?(spec: Spec): readonly (readonly [path: string, pattern: string])[];
}

/** The control as a field of `spec` in a TricksterTrafficPolicy. */
export interface PolicyField<Spec = unknown, Settings = unknown> extends SpecChecks<Spec> {
  readonly field: string;
  readonly schema: TSchema;
  /**
   * The values that `explain` and the dashboard may show, as paths from `spec` without list indexes, such as
   * `denyHeaders.name`. Every other value is shown as `hidden`. Readers of the management port
   * need no access to Secrets, so list nothing that can hold a credential: header values, bodies, keys or URLs.
   */
  readonly publicFields: readonly (string | RegExp)[];
  /** Replaces references to other objects with their content. Without it, the settings are the field as written. */
  resolve?(spec: Spec, references: References): Settings;
  /** Why a valid field has no effect. The message begins with the field's path. */
  warning?(spec: Spec, policy: object): Message | undefined;
  /** Whether it allows or denies clients by their address alone. It then also applies to TCP, TLS and UDP listeners. */
  checksAddress?(spec: Spec): boolean;
  /** Set if the field, or each entry of its list, is a rule that can have `mode: detect`. */
  readonly detectMode?: DetectMode;
  /** The other fields of the policy that this control applies itself, so that they build nothing. */
  absorbs?(settings: NoInfer<Settings>): readonly string[];
  build(settings: NoInfer<Settings>, context: PolicyContext): readonly AccessControl[];
}

/** How an invalid rule in detect mode is skipped. The functions get the rule as it was written. */
interface DetectMode {
  /** Whether the rule may refuse requests in spite of its mode. It is then never skipped. */
  mayRefuse?(rule: Readonly<Record<string, unknown>>): boolean;
  /** The part of the rule that applies in either mode, if there is one. */
  remainder?(rule: Readonly<Record<string, unknown>>): object | undefined;
  /** For a list: an entry from which `build` makes nothing. It keeps the later rules at their positions. */
  readonly skippedEntry?: object;
}

/** Types the functions of a policy field by its schema. */
export function policyField<const F extends string, S extends TSchema>(
  field: TypedPolicyField<F, S, Described<S>>,
): TypedPolicyField<F, S, Described<S>> {
  return field;
}

/** Types the functions of a policy field that refers to other objects. */
export function resolvedField<const F extends string, S extends TSchema, Settings>(
  field: TypedPolicyField<F, S, Settings>,
): TypedPolicyField<F, S, Settings> {
  return field;
}

type TypedPolicyField<F, S extends TSchema, Settings> = PolicyField<Described<S>, Settings> & {
  readonly field: F;
  readonly schema: S;
};

/** A reference is missing or unusable. The policy is not applied, and fails closed if it restricts access. */
export class Unresolved extends Error implements WithMessage {
  readonly problems: ReturnType<typeof problemsIn>;

  constructor(message: Message) {
    super(messageText(message));
    this.problems = problemsIn(message);
  }
}

/**
 * The objects that a policy may refer to. Each method throws {@link Unresolved}, and `field` is the path that its
 * message names. The policy is resolved again whenever an object that it has read changes.
 */
export interface References {
  readonly namespace: string;
  /** Whether the policy was generated from the annotations of an Ingress. */
  readonly isOfIngress: boolean;
  /** The GeoIP databases that the configuration file names. */
  readonly geoDatabases: readonly GeoDatabase[];
  secret(name: string, field: string): Readonly<Record<string, string>>;
  configMap(name: string, field: string): Readonly<Record<string, string>>;
  /** One value of a Secret or ConfigMap in the policy's namespace. */
  value(
    kind: 'Secret' | 'ConfigMap',
    ref: { readonly name: string; readonly key: string },
    field: string,
  ): string;
  caBundle(kind: 'Secret' | 'ConfigMap', name: string, field: string): string;
  /** Reads the keys `ca.crt` and, if present, `ca.crl`. */
  clientTrust(kind: 'Secret' | 'ConfigMap', name: string, field: string): ClientTrust;
  /** `field` is the path of the object that has the `backendRef`. */
  backend(ref: BackendObjectReference, field: string): ServiceTarget;
  service(spec: ServiceSpec, field: string): ServiceSettings;
  /** A backend for client requests, given as `scheme://host[:port]`. The rules are those of a `backendRef`. */
  origin(url: string): ServiceSettings;
  /** A TricksterFilter in the policy's namespace. */
  filter(name: string, field: string): FilterControl;
  regexProblem(pattern: string): string | undefined;
  /** Sets `ResolvedRefs` to false for a reference without which the rest of the policy still applies. */
  reportUnresolved(message: Message): void;
  /** Reports a part that is not applied, although the rest of the policy is. */
  reportSkipped(id: ProblemId, message: Message): void;
}

/** A port of a Service, as {@link References} returned it. Pass it on unchanged. */
export interface ServiceTarget {
  readonly namespace: string;
  readonly service: string;
  readonly port: number;
}

export interface ServiceSpec {
  readonly backendRef?: BackendObjectReference;
  readonly path?: string;
  readonly url?: string;
  readonly caFrom?: { readonly name: string };
  readonly insecureSkipVerify?: boolean;
}

/** A port of a Service, or a URL. `endpoint` is what is dialed for a URL that a namespaced object names. */
export type ServiceSettings<Target = ServiceTarget> =
  | { readonly target: Target; readonly path?: string }
  | {
      readonly url: string;
      readonly endpoint?: Upstream['endpoints'][number];
      readonly caBundle?: string;
      readonly isUnverified?: boolean | undefined;
    };

export interface Addresses {
  /** `key` names the upstream if the service is not a Service. */
  addressOf(service: ServiceSettings, key: string): ServiceAddress;
}

export interface PolicyContext extends Addresses {
  /** The policy's `namespace/name`. */
  readonly id: string;
  /** The policy's name as shown to users. */
  readonly name: string;
  /** All resolved fields of the policy, for {@link settingsOf}. */
  readonly settings: object;
  /** The rule redirects to the same host and path, so the request comes back. */
  readonly keepsPath: boolean;
  /** The key of the upstream for a Service that serves error pages. */
  upstreamOf(target: ServiceTarget): string;
}

/** The resolved settings of another field of the same policy. */
export function settingsOf<Spec, Settings>(
  context: Pick<PolicyContext, 'settings'>,
  policy: PolicyField<Spec, Settings>,
): Settings | undefined;
export function settingsOf({ settings }: Pick<PolicyContext, 'settings'>, { field }: PolicyField): unknown {
  const value: unknown = Reflect.get(settings, field);
  return value;
}

/** The resolved settings of these policy fields, by field name. */
export type SettingsByField<P> = {
  readonly [One in P as One extends { readonly field: infer F extends string } ? F : never]?: One extends {
    build(settings: infer Settings, context: never): unknown;
  }
    ? Settings
    : never;
};

/** The control as a section of the configuration file, with entries under names that the operator chooses. */
export interface ConfigSection {
  /** A plural, by which diagnostics recognize the keys of its controls. */
  readonly section: `${string}s`;
  readonly entry: TSchema;
  /** The class parameter that applies an entry to all routes of a class. */
  readonly parameter: { readonly name: string; readonly field: string; readonly meaning: string };
  /** The files that an entry names. The control is built again when one changes. */
  files?(entry: unknown): readonly (string | undefined)[];
  /** Why a valid entry has no effect, as the rest of a sentence that its name begins. */
  warning?(entry: unknown): string | undefined;
  /** Throws if the entry cannot be used. */
  build(entry: unknown, context: ConfigContext): AccessControl;
}

/** Definitions are pure, so they get files and libraries from their caller. */
export interface ConfigContext extends Addresses {
  /** `section/name`. */
  readonly key: string;
  readonly name: string;
  /** The decoded configuration file, for {@link entriesOf}. */
  readonly sections: object;
  readonly readFile: (path: string) => string;
  /** Throws if the pattern is not valid RE2. */
  readonly checkPattern: (pattern: string) => void;
}

interface TypedConfigSection<N extends string, P, S extends TSchema> {
  readonly section: N;
  readonly entry: S;
  readonly parameter: P;
  readonly files?: (entry: StaticDecode<S>) => readonly (string | undefined)[];
  readonly warning?: (entry: StaticDecode<S>) => string | undefined;
  readonly build: (entry: StaticDecode<S>, context: ConfigContext) => AccessControl;
}

/** Types the builder of a section by the schema of its entries. */
export function configSection<const N extends string, const P, S extends TSchema>(
  section: TypedConfigSection<N, P, S>,
): TypedConfigSection<N, P, S> {
  return section;
}

/** The entries of a section by name, from a configuration file that was decoded with the section's schema. */
export function entriesOf<S extends TSchema>(
  sections: object,
  config: { readonly section: string; readonly entry: S },
): Readonly<Record<string, StaticDecode<S>>>;
export function entriesOf(sections: object, { section }: { readonly section: string }): object {
  const entries: unknown = Reflect.get(sections, section);
  return isRecord(entries) ? entries : {};
}

export type PolicyOf<D> = D extends { readonly policy: infer P } ? P : never;
export type ConfigOf<D> = D extends { readonly config: infer C } ? C : never;

type PolicySchemas<P> = {
  [One in P as One extends { readonly field: infer F extends string } ? F : never]: One extends {
    readonly schema: infer S;
  }
    ? S
    : never;
};

type SectionSchemas<C> = {
  [One in C as One extends { readonly section: infer N extends string } ? N : never]: One extends {
    readonly entry: infer S extends TSchema;
  }
    ? TRecord<TString, S>
    : never;
};

/** The schemas of the policy fields of the controls in some stages, by field name. */
export function policySchemas<D extends ControlDefinition, const S extends Stage>(
  controls: readonly D[],
  stages: readonly S[],
): PolicySchemas<PolicyOf<Extract<D, { readonly stage: S }>>>;
export function policySchemas(controls: readonly ControlDefinition[], stages: readonly Stage[]): object {
  return Object.fromEntries(
    controls.flatMap(({ stage, policy }) =>
      policy && stages.includes(stage) ? [[policy.field, policy.schema]] : [],
    ),
  );
}

/** The schemas of the controls' sections of the configuration file, by section name. */
export function sectionSchemas<D extends ControlDefinition>(
  controls: readonly D[],
): SectionSchemas<ConfigOf<D>>;
export function sectionSchemas(controls: readonly ControlDefinition[]): object {
  return Object.fromEntries(
    controls.flatMap(({ config }) =>
      config ? [[config.section, named(config.entry, { named: 'name', isLive: true, default: {} })]] : [],
    ),
  );
}
