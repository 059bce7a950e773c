/**
 * A control is defined once. Its field in the policy schema, its section of the configuration file, its class
 * parameter and its place among the controls of a rule all derive from that definition.
 */
import type { StaticDecode, TSchema } from '@sinclair/typebox';

import type { AccessControl } from '../../ir/access-control.js';
import { isRecord } from '../../util/is-record.js';
import type { Described } from '../schema.js';

/**
 * When a control runs:
 * - `errors`: first, because denied clients see error pages too
 * - `access`: denies or limits requests; a policy with such a control fails closed if it cannot be applied
 * - `dispatch`: mirrors or responds to allowed requests, except on rules that redirect
 * - `request`: rewrites allowed requests, unless the rule redirects them to the same host and path
 * - `response`: rewrites responses, except on rules that redirect
 */
export const STAGES = ['errors', 'access', 'dispatch', 'request', 'response'] as const;
export type Stage = (typeof STAGES)[number];

export interface ControlDefinition {
  readonly stage: Stage;
  readonly policy?: PolicyField;
  readonly config?: ConfigSection;
}

/** The control as a field of `spec` in a TricksterTrafficPolicy. */
interface PolicyField {
  readonly field: string;
  readonly schema: TSchema;
  /**
   * Absent if the field refers to Services or Secrets, which the graph resolves. The compiler then requires
   * a builder in `translation/controls/policy-controls.ts`.
   */
  build?(settings: unknown, context: PolicyContext): readonly AccessControl[];
}

interface PolicyContext {
  /** The policy's `namespace/name`. */
  readonly id: string;
  /** The policy's name as shown to users. */
  readonly name: string;
}

/** The control as a section of the configuration file, with entries under names that the operator chooses. */
export interface ConfigSection {
  /** A plural, by which diagnostics recognize the keys of its controls. */
  readonly section: `${string}s`;
  readonly entry: TSchema;
  /** The class parameter that applies an entry to all routes of a class. */
  readonly parameter: { readonly name: string; readonly field: string; readonly meaning: string };
  /** The files that an entry names. The control is built again when one changes. */
  files?(entry: unknown): readonly (string | undefined)[];
  /**
   * Throws if the entry cannot be used. Absent if the builder needs higher layers: the compiler then requires one in
   * `options/access-controls/configured-controls.ts`.
   */
  build?(entry: unknown, context: ConfigContext): AccessControl;
}

/** Definitions are pure, so they get files and libraries from their caller. */
export interface ConfigContext {
  /** `section/name`. */
  readonly key: string;
  readonly name: string;
  /** The decoded configuration file, for {@link entriesOf}. */
  readonly sections: object;
  readonly readFile: (path: string) => string;
  /** Throws if the pattern is not valid RE2. */
  readonly checkPattern: (pattern: string) => void;
}

/** Keeps the literal names of a definition, from which the types of the policy and the options derive. */
export function defineControl<const D extends ControlDefinition>(definition: D): D {
  return definition;
}

interface TypedPolicyField<F extends string, S extends TSchema> {
  readonly field: F;
  readonly schema: S;
  readonly build: (settings: Described<S>, context: PolicyContext) => readonly AccessControl[];
}

/** Types the builder of a policy field by its schema. */
export function policyField<const F extends string, S extends TSchema>(
  field: TypedPolicyField<F, S>,
): TypedPolicyField<F, S> {
  return field;
}

interface TypedConfigSection<N extends string, P, S extends TSchema> {
  readonly section: N;
  readonly entry: S;
  readonly parameter: P;
  readonly files?: (entry: StaticDecode<S>) => readonly (string | undefined)[];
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
