import type { TRecord, TSchema, TString } from '@sinclair/typebox';

import { named } from '../../formats/options/fields.js';
import type { ControlDefinition, Stage } from './control-definition.js';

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
