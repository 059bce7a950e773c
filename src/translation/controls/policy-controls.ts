import type { ControlDefinition, Stage } from '../../apis/controls/control-definition.js';
import type { PolicyOf } from '../../apis/controls/control-schemas.js';
import { toIpAcl } from '../../apis/controls/definitions/ip-acl.js';
import { CONTROLS, type KnownControl } from '../../apis/controls/registry.js';
import { shownName } from '../../apis/ingress/implied-names.js';
import type { AccessControl } from '../../ir/access-control.js';
import { toAuthentication } from '../authentication.js';
import type { UpstreamNames } from '../upstream-request.js';
import { toErrorPages } from './error-pages.js';
import { toMirrors } from './mirrors.js';
import type { PolicySettings } from './policy-settings.js';

type Builder = (policy: PolicySettings, upstreams: UpstreamNames) => readonly AccessControl[];
type FieldWithoutBuilder = Exclude<PolicyOf<KnownControl>, { readonly build: unknown }>['field'];

/** Builders of the fields that refer to Services or Secrets. They need the graph, which a definition cannot import. */
const BUILDERS: Readonly<Record<string, Builder>> = {
  authentication: toPolicyAuthentication,
  errorPages: toErrorPages,
  mirror: toMirrors,
} satisfies Record<FieldWithoutBuilder, Builder>;

/** The controls of a policy in one stage, in the order in which they run. */
export function toPolicyControls(
  node: PolicySettings,
  stage: Stage,
  upstreams: UpstreamNames,
  definitions: readonly ControlDefinition[] = CONTROLS,
): readonly AccessControl[] {
  return definitions.flatMap(({ stage: own, policy }) => {
    if (!policy || own !== stage) return [];
    // With `satisfy: any`, the IP ACL is one of the methods of the authentication.
    if (policy.field === 'ipACL' && node.settings.authentication?.satisfy === 'any') return [];
    const settings: unknown = Reflect.get(node.settings, policy.field);
    if (settings === undefined) return [];
    const context = { id: node.id, name: shownName(node.id.slice(node.id.indexOf('/') + 1)) };
    return policy.build?.(settings, context) ?? BUILDERS[policy.field]?.(node, upstreams) ?? [];
  });
}

function toPolicyAuthentication(
  { id, settings }: PolicySettings,
  upstreams: UpstreamNames,
): readonly AccessControl[] {
  const { ipACL, authentication, nginx } = settings;
  if (!authentication) return [];
  // With `any`, a listed address can replace credentials. An unlisted one cannot, or no client would need
  // credentials.
  const addresses =
    ipACL && authentication.satisfy === 'any'
      ? toIpAcl(`ip-acl/${id}`, { default: 'deny', ...ipACL })
      : undefined;
  return [
    toAuthentication(authentication, {
      key: `authentication/${id}`,
      upstreams,
      addresses,
      snippet: nginx?.auth,
    }),
  ];
}
