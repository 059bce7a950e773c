import { controlFieldsOf } from '../../../controls/definitions.js';
import { FAILOVER_WHILE_WAITING } from '../policy/traffic/backends.js';
import {
  CREDENTIALS_WITHOUT_ORIGINS,
  ROUTE_FIELDS,
  type TricksterTrafficPolicy,
} from '../policy/traffic/trickster-traffic-policy.js';
import { type FieldProblem, itemPath } from '../validation/field-problem.js';
import { problemWhen } from './rule.js';

/** Everything that makes a policy one that cannot be supported, beyond its targets. */
export function* trafficPolicyProblems(policy: TricksterTrafficPolicy): Generator<FieldProblem> {
  yield* controlsOfServices(policy);
  for (const [field, spec] of controlFieldsOf(policy.spec)) yield* field.problems?.(spec) ?? [];
  const { http, tcp, grpc } = policy.spec.backends?.healthCheck ?? {};
  yield* problemWhen(
    [http, tcp, grpc].filter((given) => given).length > 1,
    'spec.backends.healthCheck',
    'only one of http, tcp and grpc can be set',
  );
  const { failover, concurrency } = policy.spec.backends ?? {};
  yield* problemWhen(
    failover !== undefined && concurrency?.waitForEndpoints === true,
    'spec.backends',
    FAILOVER_WHILE_WAITING,
  );
  yield* grpcWebOrigins(policy);
}

function* grpcWebOrigins({ spec }: TricksterTrafficPolicy): Generator<FieldProblem> {
  const { allowCredentials = false, allowOrigins = ['*'] } = spec.grpcWeb ?? {};
  yield* problemWhen(
    allowCredentials && allowOrigins.includes('*'),
    'spec.grpcWeb',
    CREDENTIALS_WITHOUT_ORIGINS,
  );
}

function* controlsOfServices({ spec }: TricksterTrafficPolicy): Generator<FieldProblem> {
  const index = (spec.targetRefs ?? []).findIndex(({ kind }) => kind === 'Service');
  const control = ROUTE_FIELDS.find((field) => Object.hasOwn(spec, field));
  yield* problemWhen(
    index >= 0 && control !== undefined,
    itemPath('spec.targetRefs', index),
    `must not be a Service, because ${control ?? ''} applies to client requests: target the route instead`,
  );
}
