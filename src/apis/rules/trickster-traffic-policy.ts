import { parseDuration } from '../../util/text/duration.js';
import { parseSize } from '../../util/text/size.js';
import { isNetwork } from '../../formats/network/network-list.js';
import { ROUTE_FIELDS, type TricksterTrafficPolicy } from '../policy/traffic/trickster-traffic-policy.js';
import { instructionProblem } from '../../formats/http/rewrite-instruction.js';
import { itemPath, type FieldProblem } from '../validation/field-problem.js';
import { authenticationProblems } from './authentication.js';
import { problemWhen } from './rule.js';

/** Everything that makes a policy one that cannot be supported, beyond its targets. */
export function* trafficPolicyProblems(policy: TricksterTrafficPolicy): Generator<FieldProblem> {
  yield* controlsOfServices(policy);
  yield* authenticationProblems(policy);
  const { allow = [], deny = [] } = policy.spec.ipACL ?? {};
  yield* badNetworks('spec.ipACL.allow', allow);
  yield* badNetworks('spec.ipACL.deny', deny);
  yield* badLimits(policy);
  const { http, tcp, grpc } = policy.spec.backends?.healthCheck ?? {};
  yield* problemWhen(
    [http, tcp, grpc].filter((given) => given).length > 1,
    'spec.backends.healthCheck',
    'only one of http, tcp and grpc can be set',
  );
  for (const [index, instruction] of (policy.spec.requestRewriter ?? []).entries()) {
    const problem =
      instruction[0] === 'chain'
        ? 'chain is only supported in the configuration file'
        : instructionProblem(instruction);
    yield* problemWhen(
      problem !== undefined,
      itemPath('spec.requestRewriter', index),
      `is not a valid instruction: ${problem ?? ''}`,
    );
  }
  yield* badErrorPages(policy);
  const { mirror } = policy.spec;
  yield* problemWhen(
    mirror !== undefined && (mirror.backendRef === undefined) === (mirror.url === undefined),
    'spec.mirror',
    'must have one of backendRef and url',
  );
}

function* badErrorPages({ spec: { errorPages = [] } }: TricksterTrafficPolicy): Generator<FieldProblem> {
  for (const [index, { body, bodyFrom, backendRef, setHeaders }] of errorPages.entries()) {
    const path = itemPath('spec.errorPages', index);
    yield* problemWhen(
      body !== undefined && bodyFrom !== undefined,
      path,
      'must not have both body and bodyFrom',
    );
    yield* problemWhen(
      body === undefined && !bodyFrom && !backendRef,
      path,
      'must have body, bodyFrom or backendRef',
    );
    yield* problemWhen(setHeaders !== undefined && !backendRef, `${path}.setHeaders`, 'requires backendRef');
  }
}

function* badLimits({
  spec: { rateLimits = [], responseRate },
}: TricksterTrafficPolicy): Generator<FieldProblem> {
  yield* problemWhen(
    responseRate !== undefined && (parseSize(responseRate.maxPerSecond) ?? 0) < 1024,
    'spec.responseRate.maxPerSecond',
    'must be at least 1Ki',
  );
  for (const [index, { limit, connections, window = '1m', exceptAddresses = [] }] of rateLimits.entries()) {
    const path = itemPath('spec.rateLimits', index);
    yield* problemWhen(
      limit === undefined && connections === undefined,
      path,
      'must have a limit or connections',
    );
    yield* problemWhen((parseDuration(window) ?? 0) < 1_000, `${path}.window`, 'must be at least 1s');
    yield* badNetworks(`${path}.exceptAddresses`, exceptAddresses);
  }
}

function* controlsOfServices({ spec }: TricksterTrafficPolicy): Generator<FieldProblem> {
  const index = spec.targetRefs.findIndex(({ kind }) => kind === 'Service');
  const control = ROUTE_FIELDS.find((field) => Object.hasOwn(spec, field));
  yield* problemWhen(
    index >= 0 && control !== undefined,
    itemPath('spec.targetRefs', index),
    `must not be a Service, because ${control ?? ''} applies to client requests: target the route instead`,
  );
}

function* badNetworks(path: string, networks: readonly string[]): Generator<FieldProblem> {
  for (const [index, text] of networks.entries())
    yield* problemWhen(
      !isNetwork(text),
      itemPath(path, index),
      `must be an IP address or a CIDR, such as 10.0.0.0/8, not "${text}"`,
    );
}
