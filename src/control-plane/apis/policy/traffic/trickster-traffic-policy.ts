import { Type } from '@sinclair/typebox';

import { type ControlDefinition, policySchemas } from '../../../../controls/control-definition.js';
import { ADDRESS_CONTROLS, controlFieldsOf, CONTROLS } from '../../../../controls/definitions.js';
import { flag } from '../../../../controls/schema-parts.js';
import { atomicList, type Described, namespaced, oneOf } from '../../schema.js';
import { size } from '../cache-policy-parts.js';
import { groupsOf, HAS_TARGETS, policyTargets } from '../policy-targets.js';
import { CorsOriginSchema } from '../../gateway/http-filter.js';
import { backends } from './backends.js';

/** Which responses are compressed. */
const compression = Type.Optional(
  Type.Object(
    {
      codings: Type.Optional(
        atomicList(oneOf(['zstd', 'br', 'gzip']), {
          maxItems: 3,
          description:
            'Content codings in order of preference. Defaults to zstd, br and gzip. An empty list disables compression.',
        }),
      ),
      contentTypes: Type.Optional(
        atomicList(Type.String({ minLength: 1, maxLength: 128 }), {
          maxItems: 128,
          description:
            'Media types to compress, without parameters, or * for all. Defaults to HTML, plain text, JavaScript, CSS, JSON, XML, feeds, SVG, icons and uncompressed fonts.',
        }),
      ),
      minSize: size('Bodies known to be smaller are not compressed. Defaults to 256 bytes.'),
    },
    { description: 'Compresses responses for clients that accept it.' },
  ),
);

export const CREDENTIALS_WITHOUT_ORIGINS = 'allowCredentials requires allowOrigins without "*"';

const grpcWeb = Type.Optional(
  Type.Object(
    {
      allowOrigins: Type.Optional(
        atomicList(CorsOriginSchema, {
          maxItems: 64,
          description:
            'The origins whose pages may call, in addition to those that a CORS filter of the rule allows.',
        }),
      ),
      allowCredentials: flag('Lets those pages send cookies. Defaults to false.'),
    },
    {
      description: 'Translates gRPC-Web calls from browsers to gRPC. Other requests are not affected.',
      'x-kubernetes-validations': [
        {
          rule: "!has(self.allowCredentials) || !self.allowCredentials || (has(self.allowOrigins) && !('*' in self.allowOrigins))",
          message: CREDENTIALS_WITHOUT_ORIGINS,
        },
      ],
    },
  ),
);

/** What is recorded of requests, where the operator has it recorded at all. */
const telemetry = Type.Optional(
  Type.Object(
    {
      accessLog: flag('Whether requests are written to the access log. Defaults to true.'),
      tracing: flag('Whether requests are traced. Defaults to true.'),
      trustIncomingSpan: flag("Whether the client's trace is continued. Defaults to true."),
    },
    {
      description:
        'Logging and tracing of requests. accessLog and tracing require optional_telemetry: true on the class.',
    },
  ),
);

/** How filters of the type RequestRedirect write their Location. */
const redirects = Type.Optional(
  Type.Object(
    {
      relative: flag('Omits the host from Location if only the path changes. Defaults to false.'),
      keepTrailingSlash: flag(
        'Keeps a trailing slash if neither the host nor the path changes. Defaults to true.',
      ),
    },
    { description: 'How RequestRedirect filters build the Location header.' },
  ),
);

const phase = Type.Optional(
  oneOf(['Early', 'Late'], {
    description:
      "When the policy's filters, requestRewriter and proxy_set_header run. Early runs them after the logins of the policy's owner, so ExternalAuth checks their edits. Late runs them after ExternalAuth, so they see its identity. Defaults to Late, but a rule with ExternalAuth requires the choice.",
  }),
);

const TARGETS = ['Gateway', 'ListenerSet', 'HTTPRoute', 'GRPCRoute', 'Service', 'Ingress'] as const;
export const TRAFFIC_POLICY_TARGETS = groupsOf(TARGETS);

/** Access controls and limits. They apply to client requests, so they cannot target a Service. */
const accessControls = policySchemas(CONTROLS, ['access', 'filter']);

/** How routes handle the requests that they allow. */
const routeSettings = {
  ...policySchemas(CONTROLS, ['errors', 'dispatch', 'request', 'response']),
  compression,
  grpcWeb,
  redirects,
  telemetry,
  phase,
};

const has = Object.keys({ ...accessControls, ...routeSettings }).map((name) => `has(self.${name})`);

/** Access control, limits and load balancing. */
export const TricksterTrafficPolicySchema = namespaced(
  'TricksterTrafficPolicy',
  'trickstercache.org/v1alpha1',
  {
    spec: Type.Object(
      { ...policyTargets(TARGETS), ...accessControls, ...routeSettings, backends },
      {
        description:
          "The policy's targets and settings. If several policies apply, all of their access controls are enforced.",
        'x-kubernetes-validations': [
          HAS_TARGETS,
          {
            rule: `!has(self.targetRefs) || self.targetRefs.all(t, t.kind != 'Service') || !(${has.join(' || ')})`,
            message: `a Service must not be the target of ${Object.keys({ ...accessControls, ...routeSettings }).join(', ')}`,
          },
        ],
      },
    ),
  },
);
export type TricksterTrafficPolicy = Described<typeof TricksterTrafficPolicySchema>;

/** Names of the fields of `spec` that restrict access. */
export const ACCESS_CONTROL_FIELDS: readonly string[] = Object.keys(accessControls);

/** The fields that apply to client requests at routes, and therefore cannot target a Service. */
export const ROUTE_FIELDS: readonly string[] = [...ACCESS_CONTROL_FIELDS, ...Object.keys(routeSettings)];

/** The fields that need only the client's address, and so can apply to TCP, TLS and UDP. */
export const ADDRESS_FIELDS: readonly string[] = ADDRESS_CONTROLS.flatMap(
  ({ policy }: ControlDefinition) => policy?.field ?? [],
);

/** Whether a valid `spec` denies clients by their address. */
export function checksAddress(spec: TricksterTrafficPolicy['spec']): boolean {
  return controlFieldsOf(spec).some(([field, value]) => field.checksAddress?.(value) === true);
}
