import { Type } from '@sinclair/typebox';

import { policySchemas } from '../../../../controls/control-definition.js';
import { CONTROLS } from '../../../../controls/definitions.js';
import { type Described, namespaced } from '../../schema.js';
import { groupsOf, policyTargetRefs } from '../policy-targets.js';
import { backends } from './backends.js';
import { compression } from './compression.js';
import { redirects } from './redirects.js';
import { telemetry } from './telemetry.js';

const TARGETS = ['Gateway', 'ListenerSet', 'HTTPRoute', 'GRPCRoute', 'Service', 'Ingress'] as const;
export const TRAFFIC_POLICY_TARGETS = groupsOf(TARGETS);

/** Access controls and limits. They apply to client requests, so they cannot target a Service. */
const accessControls = policySchemas(CONTROLS, ['access']);

/** How routes handle the requests that they allow. */
const routeSettings = {
  ...policySchemas(CONTROLS, ['errors', 'dispatch', 'request', 'response']),
  compression,
  redirects,
  telemetry,
};

const has = Object.keys({ ...accessControls, ...routeSettings }).map((name) => `has(self.${name})`);

/** Access control, limits and load balancing. */
export const TricksterTrafficPolicySchema = namespaced(
  'TricksterTrafficPolicy',
  'trickstercache.org/v1alpha1',
  {
    spec: Type.Object(
      { targetRefs: policyTargetRefs(TARGETS), ...accessControls, ...routeSettings, backends },
      {
        description:
          "The policy's targets and settings. If several policies apply, all of their access controls are enforced.",
        'x-kubernetes-validations': [
          {
            rule: `self.targetRefs.all(t, t.kind != 'Service') || !(${has.join(' || ')})`,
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
