/** The registry of controls for the control plane. `steps.ts` is its counterpart for the workers. */

import { isDetecting } from '../shared/ir/denials.js';
import type { AccessControl } from '../shared/ir/access-control.js';
import type { CacheEffects } from '../shared/ir/cache-owner.js';
import { authentication } from './authentication/definition.js';
import { bodyLimit } from './body-limit/definition.js';
import type { ControlDefinition, ControlDescription, PolicyField } from './control-definition.js';
import { directResponse } from './direct-response/definition.js';
import { errorPages } from './error-pages/definition.js';
import { filter } from './filter/definition.js';
import { geoip } from './geoip/definition.js';
import { headerAcl } from './header-acl/definition.js';
import { ipAcl } from './ip-acl/definition.js';
import { mirror } from './mirror/definition.js';
import {
  nginxSnippets,
  rewriteTarget,
  snippetAuth,
  snippetBackend,
  snippetProxyHeaders,
  underscoreHeaders,
} from './nginx/definition.js';
import { rateLimit } from './rate-limit/definition.js';
import { requestRewriter } from './request-rewriter/definition.js';
import { requestRule } from './request-rule/definition.js';
import { responseRate } from './response-rate/definition.js';
import { responseRewriter } from './response-rewriter/definition.js';
import { waf } from './waf/definition.js';
import type { RuleControl, TrustLevel } from '../shared/ir/request-order.js';

/** Every control. Those of one stage run in this order. */
export const CONTROLS = [
  underscoreHeaders,
  errorPages,
  nginxSnippets,
  ipAcl,
  geoip,
  headerAcl,
  // Limits run before authentication, to slow down password guessing.
  rateLimit,
  bodyLimit,
  responseRate,
  authentication,
  snippetAuth,
  // It inspects the request as the backend gets it, after every other step.
  waf,
  filter,
  mirror,
  directResponse,
  rewriteTarget,
  requestRewriter,
  requestRule,
  responseRewriter,
  snippetProxyHeaders,
  snippetBackend,
] as const;

export type KnownControl = (typeof CONTROLS)[number];

type TypesOf<D> = D extends { readonly types: infer T } ? keyof T : never;

function descriptionsOf<D extends ControlDefinition>(
  definitions: readonly D[],
): Readonly<Record<TypesOf<D>, ControlDescription>>;
function descriptionsOf(definitions: readonly ControlDefinition[]): object {
  return Object.fromEntries(definitions.flatMap(({ types }) => Object.entries(types)));
}

/** This does not compile if a configuration type has no definition in {@link CONTROLS}. */
const DESCRIPTIONS: Readonly<Record<AccessControl['type'], ControlDescription>> = descriptionsOf(CONTROLS);

export function descriptionOf({ type }: Pick<AccessControl, 'type'>): ControlDescription {
  return DESCRIPTIONS[type];
}

/** Plain data, so that the workers can receive it. They do not load the definitions. */
export const CACHE_EFFECTS: CacheEffects = new Map(
  Object.entries(DESCRIPTIONS).map(([type, { affectsCache, cacheKeyFields }]) => [
    type,
    { affectsCache, cacheKeyFields },
  ]),
);

const STAGE_OF_TYPE = new Map(
  CONTROLS.flatMap(({ stage, types }) => Object.keys(types).map((type) => [type, stage] as const)),
);

export function onlyDetects(control: AccessControl): boolean {
  return descriptionOf(control).isDetecting?.(control) ?? isDetecting(control);
}

export function toRuleControl(control: AccessControl, owner: TrustLevel): RuleControl {
  const description = descriptionOf(control);
  return {
    type: 'control',
    key: control.key,
    owner,
    stage: STAGE_OF_TYPE.get(control.type) ?? 'access',
    role: description.role,
    ...(onlyDetects(control) && { isDetecting: true }),
    ...(description.alwaysRedirects?.(control) === true && { alwaysRedirects: true }),
    ...(description.onlyRedirects?.(control) === true && { onlyRedirects: true }),
    ...(description.isSelfContained?.(control) === true && { isSelfContained: true }),
  };
}

/** A class's control as a step. Its content may change without its rules, so only its key, `section/name`, is known. */
export function toClassControl(key: string): RuleControl {
  const definitions: readonly ControlDefinition[] = CONTROLS;
  const definition = definitions.find(({ config }) => config && key.startsWith(`${config.section}/`));
  const [description] = Object.values(definition?.types ?? {});
  const stage = definition?.stage ?? 'access';
  return { type: 'control', key, owner: 'operator', stage, role: description?.role ?? 'guard' };
}

/** The controls that a policy's `spec` sets, each with the value of its field. */
export function controlFieldsOf(
  spec: object,
  definitions: readonly ControlDefinition[] = CONTROLS,
): readonly (readonly [field: PolicyField, value: unknown])[] {
  return definitions.flatMap(({ policy }) => {
    const value: unknown = policy && Reflect.get(spec, policy.field);
    return policy && value !== undefined ? [[policy, value] as const] : [];
  });
}

/** The controls that need only the client's address, and so can apply to TCP, TLS and UDP. */
export const ADDRESS_CONTROLS = CONTROLS.filter(
  ({ policy }: ControlDefinition) => policy?.checksAddress !== undefined,
);

/** Whether the control of a policy field lets `explain` show the value at this path. */
export function isPublicField(path: string): boolean {
  const [field] = path.split('.', 1);
  const definitions: readonly ControlDefinition[] = CONTROLS;
  const publicFields = definitions.find(({ policy }) => policy?.field === field)?.policy?.publicFields ?? [];
  return publicFields.some((one) => (typeof one === 'string' ? one === path : one.test(path)));
}

/** The names of the Secrets that the controls of a policy read. */
export function secretsOfPolicy(spec: object): readonly string[] {
  return controlFieldsOf(spec)
    .flatMap(([field, value]) => field.secrets?.(value) ?? [])
    .filter((name) => name !== undefined);
}

/** The RE2 patterns in the controls of a policy, each after its field path. */
export function patternsOfControls(spec: object): readonly (readonly [path: string, pattern: string])[] {
  return controlFieldsOf(spec).flatMap(([field, value]) => field.patterns?.(value) ?? []);
}

/** What `explain` and `diff` call a control. */
export function titleOf(control: AccessControl): string {
  const description = descriptionOf(control);
  const title = description.nameOf?.(control) ?? description.title;
  return isDetecting(control) ? `${title} in detect mode` : title;
}
