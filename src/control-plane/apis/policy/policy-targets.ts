import { Type } from '@sinclair/typebox';

import { GATEWAY_GROUP } from '../groups.js';
import {
  atomicList,
  group,
  kindName,
  objectName,
  subdomain,
  type Described,
  type Validation,
  labelValue,
  mapOf,
  oneOf,
} from '../schema.js';

/** The kinds that a policy of ours may target, with the group of each. */
const GROUPS = {
  Gateway: GATEWAY_GROUP,
  ListenerSet: GATEWAY_GROUP,
  HTTPRoute: GATEWAY_GROUP,
  GRPCRoute: GATEWAY_GROUP,
  Service: '',
  Ingress: 'networking.k8s.io',
} as const;

/** What a `sectionName` names in a kind that has sections. */
const SECTIONS: ReadonlyMap<string, string> = new Map([
  ['Gateway', 'a listener'],
  ['ListenerSet', 'a listener'],
  ['HTTPRoute', 'a rule'],
  ['GRPCRoute', 'a rule'],
  ['Service', 'a port'],
]);

export type PolicyTargetKind = keyof typeof GROUPS;

/** What one kind of policy may target: kinds, with the group of each. */
export type PolicyTargetGroups = ReadonlyMap<string, string>;

export function groupsOf(kinds: readonly PolicyTargetKind[]): PolicyTargetGroups {
  return new Map(kinds.map((kind) => [kind, GROUPS[kind]]));
}

/** Only a policy that can target ListenerSets can target single listeners of a Gateway. */
export function hasSections(kind: string, groups: PolicyTargetGroups): boolean {
  return SECTIONS.has(kind) && (kind !== 'Gateway' || groups.has('ListenerSet'));
}

export const PolicyTargetRefSchema = Type.Object({
  group: Type.Optional(group()),
  kind: kindName(),
  name: objectName(),
  sectionName: Type.Optional(subdomain()),
});
export type PolicyTargetRef = Described<typeof PolicyTargetRefSchema>;

/** `spec.targetRefs` of a policy that may target these kinds. */
function policyTargetRefs(kinds: readonly PolicyTargetKind[]) {
  const sectioned = kinds.filter((kind) => hasSections(kind, groupsOf(kinds)));
  return atomicList(
    Type.Object(PolicyTargetRefSchema.properties, {
      'x-kubernetes-validations': [
        { rule: `self.kind in ${listed(kinds)}`, message: `kind must be one of ${kinds.join(', ')}` },
        {
          rule: `!has(self.group) || self.group == (self.kind in ${listed(kinds.filter((kind) => GROUPS[kind] === GATEWAY_GROUP))} ? '${GATEWAY_GROUP}' : self.kind == 'Ingress' ? '${GROUPS.Ingress}' : '')`,
          message: 'group must match the kind or be omitted',
        },
        {
          rule: `!has(self.sectionName) || self.kind in ${listed(sectioned)}`,
          message: `sectionName must only be set for ${describeSections(sectioned)}`,
        },
      ],
    }),
    {
      minItems: 1,
      maxItems: 16,
      description: "The objects that the policy applies to, in the policy's namespace.",
      'x-kubernetes-validations': [
        {
          rule: 'self.all(a, self.exists_one(b, a.kind == b.kind && a.name == b.name && (has(a.sectionName) ? has(b.sectionName) && a.sectionName == b.sectionName : !has(b.sectionName))))',
          message: 'targets must be unique',
        },
      ],
    },
  );
}

function listed(kinds: readonly string[]): string {
  return `[${kinds.map((kind) => `'${kind}'`).join(', ')}]`;
}

function describeSections(kinds: readonly string[]): string {
  return kinds.map((kind) => `${kind} (${SECTIONS.get(kind) ?? ''})`).join(' and ');
}

/** The fields of `spec` that choose the targets of a policy for these kinds. */
export function policyTargets(kinds: readonly PolicyTargetKind[]) {
  const selector = Type.Object({
    kind: oneOf(
      kinds.filter((kind) => kind !== 'Service'),
      { description: 'The kind of the objects.' },
    ),
    matchLabels: Type.Optional(
      mapOf(labelValue(), { maxProperties: 64, description: 'Labels that an object must have.' }),
    ),
    matchExpressions: Type.Optional(
      atomicList(
        Type.Object({
          key: Type.String({ minLength: 1, maxLength: 317 }),
          operator: oneOf(['In', 'NotIn', 'Exists', 'DoesNotExist']),
          values: Type.Optional(atomicList(labelValue(), { maxItems: 64 })),
        }),
        { maxItems: 16, description: 'Further requirements, as in a Kubernetes label selector.' },
      ),
    ),
  });
  return {
    targetRefs: Type.Optional(policyTargetRefs(kinds)),
    targetSelectors: Type.Optional(
      atomicList(selector, {
        minItems: 1,
        maxItems: 16,
        description:
          "Selects targets in the policy's namespace by their labels. An entry with only a kind selects all objects of that kind.",
      }),
    ),
  };
}

export const HAS_TARGETS: Validation = {
  rule: 'has(self.targetRefs) || has(self.targetSelectors)',
  message: 'targetRefs or targetSelectors is required',
};
