import type { TSchema } from '@sinclair/typebox';
import { stringify } from 'yaml';

import { DEFINITIONS, KINDS, type Kind } from '../../src/control-plane/apis/kinds.js';
import { propertyOf } from '../../src/control-plane/apis/validation/schema-node.js';
import { toOpenApi, type OpenApiSchema } from './open-api.js';
import { conditions, observedGeneration, policyStatus, purgeStatus, queryStatus } from './policy-status.js';

interface OwnKind {
  readonly kind: Kind;
  readonly singular: string;
  readonly shortNames: readonly string[];
  /** Default: `gateway-api`. */
  readonly categories?: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly description: string;
  readonly status: OpenApiSchema;
  readonly columns: readonly PrinterColumn[];
}

interface PrinterColumn {
  readonly name: string;
  readonly type: string;
  readonly jsonPath: string;
}

/**
 * Deleting a CRD deletes every policy, and so opens their routes. Flux would also take `${NAME}` in a description for one of
 * its variables.
 */
const GITOPS_ANNOTATIONS = {
  'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
  'kustomize.toolkit.fluxcd.io/prune': 'disabled',
  'kustomize.toolkit.fluxcd.io/substitute': 'disabled',
};

const AGE: PrinterColumn = { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' };

/** Of several targets a column shows the first. */
const TARGET: readonly PrinterColumn[] = [
  { name: 'Kind', type: 'string', jsonPath: '.spec.targetRefs[0].kind' },
  { name: 'Target', type: 'string', jsonPath: '.spec.targetRefs[0].name' },
];

const EFFECTIVE: PrinterColumn = {
  name: 'Effective',
  type: 'string',
  jsonPath: '.status.ancestors[0].conditions[?(@.type=="Effective")].status',
};

const OWN_KINDS: readonly OwnKind[] = [
  {
    kind: 'TricksterCachePolicy',
    singular: 'trickstercachepolicy',
    shortNames: ['tcpol'],
    labels: { 'gateway.networking.k8s.io/policy': 'inherited' },
    description: 'Configures caching and forwarding for Gateways, HTTPRoutes, Ingresses and Services.',
    status: policyStatus,
    columns: [
      ...TARGET,
      { name: 'Handler', type: 'string', jsonPath: '.spec.handler' },
      { name: 'Provider', type: 'string', jsonPath: '.spec.provider' },
      { name: 'Cache', type: 'string', jsonPath: '.spec.cacheName' },
      EFFECTIVE,
      AGE,
    ],
  },
  {
    kind: 'TricksterTrafficPolicy',
    singular: 'trickstertrafficpolicy',
    shortNames: ['ttpol'],
    labels: { 'gateway.networking.k8s.io/policy': 'inherited' },
    description: 'Configures access control, limits, rewrites and backend settings.',
    status: policyStatus,
    columns: [...TARGET, EFFECTIVE, AGE],
  },
  {
    kind: 'TricksterFilter',
    singular: 'tricksterfilter',
    shortNames: ['tfilter'],
    labels: {},
    description: 'A TypeScript module that changes requests and responses.',
    status: { type: 'object', properties: { conditions, observedGeneration } },
    columns: [
      ...['Accepted', 'Healthy'].map((name) => ({
        name,
        type: 'string',
        jsonPath: `.status.conditions[?(@.type=="${name}")].status`,
      })),
      AGE,
    ],
  },
  {
    kind: 'AddressPool',
    singular: 'addresspool',
    shortNames: ['apool'],
    labels: {},
    description: 'IP addresses for the Gateways of classes with addressing: pool.',
    status: { type: 'object', properties: { conditions } },
    columns: [
      { name: 'Addresses', type: 'string', jsonPath: '.spec.addresses' },
      { name: 'Auto-Assign', type: 'boolean', jsonPath: '.spec.autoAssign' },
      AGE,
    ],
  },
  {
    kind: 'CachePurge',
    singular: 'cachepurge',
    shortNames: ['cpurge'],
    labels: {},
    description: 'Purges cached responses once, on every replica.',
    status: purgeStatus,
    columns: [
      {
        name: 'Complete',
        type: 'string',
        jsonPath: '.status.conditions[?(@.type=="Complete")].status',
      },
      {
        name: 'Message',
        type: 'string',
        jsonPath: '.status.conditions[?(@.type=="Complete")].message',
      },
      AGE,
    ],
  },
  {
    kind: 'TricksterQuery',
    singular: 'tricksterquery',
    shortNames: ['tquery'],
    // Users with the role `view` may not list queries, so `kubectl get gateway-api` would fail for them.
    categories: [],
    labels: {},
    description: 'A short-lived request of kubectl trickster for the routes and traffic of one namespace.',
    status: queryStatus,
    columns: [{ name: 'Command', type: 'string', jsonPath: '.spec.command' }, AGE],
  },
];

/** The text of each file of crds/, by its name. */
export function customResourceDefinitions(): ReadonlyMap<string, string> {
  const files = OWN_KINDS.map((own): [string, string] => {
    const definition = toDefinition(own);
    return [`${definition.metadata.name}.yaml`, toYaml(definition)];
  });
  const kustomization = {
    apiVersion: 'kustomize.config.k8s.io/v1beta1',
    kind: 'Kustomization',
    resources: files.map(([name]) => name).sort(),
  };
  return new Map([...files, ['kustomization.yaml', toYaml(kustomization)]]);
}

function toYaml(value: unknown): string {
  // Kubernetes reads YAML 1.1, in which an unquoted `off` is a boolean.
  return `# Generated by hack/generate-crds.ts: change the schema in src/control-plane/apis and generate it again.\n${stringify(value, { lineWidth: 110, aliasDuplicateObjects: false, compat: 'yaml-1.1' })}`;
}

function toDefinition(own: OwnKind) {
  const description = KINDS.find(({ kind }) => kind === own.kind);
  if (!description) throw new Error(`${own.kind} is not in KINDS`);
  const { group, plural, namespaced, versions } = description;
  const { categories = ['gateway-api'] } = own;
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: {
      name: `${plural}.${group}`,
      ...(Object.keys(own.labels).length > 0 && { labels: own.labels }),
      annotations: GITOPS_ANNOTATIONS,
    },
    spec: {
      group,
      scope: namespaced ? 'Namespaced' : 'Cluster',
      names: {
        kind: own.kind,
        listKind: `${own.kind}List`,
        plural,
        singular: own.singular,
        shortNames: own.shortNames,
        ...(categories.length > 0 && { categories }),
      },
      versions: versions.map((name, index) => ({
        name,
        served: true,
        storage: index === 0,
        subresources: { status: {} },
        additionalPrinterColumns: own.columns,
        schema: { openAPIV3Schema: objectSchema(own) },
      })),
    },
  };
}

function objectSchema(own: OwnKind): OpenApiSchema {
  const schema: TSchema = DEFINITIONS[own.kind].schema;
  const spec = propertyOf(schema, 'spec');
  if (!spec) throw new Error(`${own.kind} has no spec`);
  return {
    type: 'object',
    description: own.description,
    required: ['spec'],
    properties: {
      apiVersion: { type: 'string', description: 'The API group and version of this object.' },
      kind: { type: 'string', description: 'The kind of this object.' },
      // The API server refuses a description here, and supplies its own.
      metadata: { type: 'object' },
      spec: toOpenApi(spec),
      status: { description: 'The state that the controller has observed.', ...own.status },
    },
  };
}
