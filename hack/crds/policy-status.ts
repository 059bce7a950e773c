import { MAX_BODY_BYTES } from '../../src/control-plane/queries/query-status.js';
import type { OpenApiSchema } from './open-api.js';

const text = (maxLength: number, extra: OpenApiSchema = {}): OpenApiSchema => ({
  type: 'string',
  maxLength,
  ...extra,
});

export const observedGeneration: OpenApiSchema = {
  type: 'integer',
  format: 'int64',
  minimum: 0,
  description: 'The metadata.generation that this status describes.',
};

/** meta/v1 Condition. */
const condition: OpenApiSchema = {
  type: 'object',
  required: ['lastTransitionTime', 'message', 'reason', 'status', 'type'],
  properties: {
    type: text(316, { description: 'The name of the condition, such as Accepted.' }),
    status: {
      type: 'string',
      enum: ['True', 'False', 'Unknown'],
      description: 'Whether the condition holds.',
    },
    observedGeneration,
    lastTransitionTime: {
      type: 'string',
      format: 'date-time',
      description: 'The time at which the status of the condition last changed.',
    },
    reason: text(1024, {
      minLength: 1,
      pattern: '^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$',
      description: 'The cause of the status, as one word for programs.',
    }),
    message: text(32768, { description: 'The cause of the status, for people.' }),
  },
};

export const conditions: OpenApiSchema = {
  type: 'array',
  description: 'The current conditions, one of each type.',
  maxItems: 8,
  items: condition,
  'x-kubernetes-list-type': 'map',
  'x-kubernetes-list-map-keys': ['type'],
};

/** The status that all policies of the Gateway API have (GEP-713): one entry for each target and controller. */
export const policyStatus: OpenApiSchema = {
  type: 'object',
  required: ['ancestors'],
  properties: {
    conditions,
    observedGeneration,
    ancestors: {
      type: 'array',
      description: 'The status of the policy for each target and controller.',
      maxItems: 16,
      'x-kubernetes-list-type': 'atomic',
      items: {
        type: 'object',
        required: ['ancestorRef', 'conditions', 'controllerName'],
        properties: {
          ancestorRef: {
            type: 'object',
            description: 'The object that this entry is about.',
            required: ['name'],
            properties: {
              group: text(253, {
                default: 'gateway.networking.k8s.io',
                description: 'The API group of the object.',
              }),
              kind: text(63, { default: 'Gateway', minLength: 1, description: 'The kind of the object.' }),
              namespace: text(63, { minLength: 1, description: 'The namespace of the object.' }),
              name: text(253, { minLength: 1, description: 'The name of the object.' }),
              sectionName: text(253, {
                minLength: 1,
                description: 'The listener, route rule or Service port of the object.',
              }),
              port: {
                type: 'integer',
                format: 'int32',
                minimum: 1,
                maximum: 65535,
                description: 'The port number of the object.',
              },
            },
          },
          controllerName: text(253, { minLength: 1, description: 'The controller that wrote this entry.' }),
          conditions,
        },
      },
    },
  },
};

/** Of a CachePurge: what came of it at each replica. */
export const purgeStatus: OpenApiSchema = {
  type: 'object',
  properties: {
    conditions,
    completionTime: {
      type: 'string',
      format: 'date-time',
      description: 'The time at which every replica finished the purge, or it was refused.',
    },
    replicas: {
      type: 'array',
      description: 'The result at each replica.',
      maxItems: 5000,
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['name'],
      items: {
        type: 'object',
        required: ['name', 'result'],
        properties: {
          name: text(253, { minLength: 1, description: 'The name of the pod.' }),
          result: {
            type: 'string',
            enum: ['Purged', 'Refused', 'Failed'],
            description: 'The outcome of the purge at this replica.',
          },
          objects: {
            type: 'integer',
            format: 'int64',
            minimum: 0,
            description: 'Number of cached responses that were removed or marked stale.',
          },
          message: text(32768, { description: 'Why the purge was refused or has failed.' }),
          time: {
            type: 'string',
            format: 'date-time',
            description: 'The time at which the replica finished.',
          },
        },
      },
    },
  },
};

/** Of a TricksterQuery. A map lets each replica patch its own entry without conflicts. */
export const queryStatus: OpenApiSchema = {
  type: 'object',
  properties: {
    replicas: {
      type: 'object',
      description: 'The latest response of each replica, by the name of its pod.',
      additionalProperties: {
        type: 'object',
        required: ['code', 'body'],
        properties: {
          code: {
            type: 'integer',
            format: 'int32',
            description: 'An HTTP status code: 200 for a result, 202 while more will follow, or an error.',
          },
          body: text(MAX_BODY_BYTES, { description: 'JSON or an error message, gzipped and in base64.' }),
          peers: {
            type: 'array',
            description: 'The pods that are expected to respond. Absent if they are unknown.',
            'x-kubernetes-list-type': 'atomic',
            items: text(253),
          },
        },
      },
    },
  },
};
