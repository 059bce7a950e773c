import { AUTHENTICATION_WAYS as WAYS } from '../policy/traffic/authentication/authentication.js';
import type { TricksterTrafficPolicy } from '../policy/traffic/trickster-traffic-policy.js';
import { fieldPath, itemPath, type FieldProblem } from '../validation/field-problem.js';
import { problemWhen } from './rule.js';

const TOKEN_LOCATION = /^(header|cookie|query):[\w!#$%&*+.~-]+$/;
const REQUEST_PART = /^(client_ip|host|method|path|(header|cookie|query):[\w!#$%&*+.~-]+)$/;

/** What is wrong with `spec.authentication` beyond its schema. */
export function* authenticationProblems({ spec }: TricksterTrafficPolicy): Generator<FieldProblem> {
  const { authentication } = spec;
  if (!authentication) return;
  const path = 'spec.authentication';
  const { jwt, service } = authentication;
  const isEmpty = !WAYS.some((way) => Object.hasOwn(authentication, way));
  yield* problemWhen(isEmpty, path, `must have one of ${WAYS.join(', ')}`);
  if (jwt) {
    const sources = ['inline', 'configMap', 'secret', 'backendRef', 'url'];
    yield* notExactlyOne(`${path}.jwt.keys`, jwt.keys, sources);
    for (const [index, { keys }] of (jwt.additionalIssuers ?? []).entries())
      if (keys)
        yield* notExactlyOne(`${itemPath(`${path}.jwt.additionalIssuers`, index)}.keys`, keys, sources);
    yield* unknownParts(`${path}.jwt.tokenFrom`, jwt.tokenFrom, TOKEN_LOCATION);
  }
  yield* oidcProblems(path, authentication);
  if (service) {
    yield* notExactlyOne(`${path}.service`, service, ['backendRef', 'url']);
    yield* unknownParts(`${path}.service.cache.key`, service.cache?.key, REQUEST_PART);
  }
}

function* oidcProblems(
  path: string,
  { oidc, digest }: NonNullable<TricksterTrafficPolicy['spec']['authentication']>,
): Generator<FieldProblem> {
  if (!oidc) return;
  yield* problemWhen(digest !== undefined, `${path}.oidc`, 'must not be set together with digest');
  yield* problemWhen(
    !oidc.issuer.startsWith('https:') && !oidc.backendRef,
    `${path}.oidc.issuer`,
    'must be an https URL unless backendRef is set',
  );
}

function* notExactlyOne(path: string, object: object, fields: readonly string[]): Generator<FieldProblem> {
  const given = fields.filter((field) => Object.hasOwn(object, field));
  const [, second] = given;
  yield* problemWhen(given.length === 0, path, `must have one of ${fields.join(', ')}`);
  yield* problemWhen(
    second !== undefined,
    fieldPath(path, second ?? ''),
    `must not be set together with ${given[0] ?? ''}`,
  );
}

function* unknownParts(
  path: string,
  parts: readonly string[] = [],
  pattern: RegExp,
): Generator<FieldProblem> {
  for (const [index, part] of parts.entries()) {
    const message = `must be a part of a request such as header:X-Token or cookie:session, not "${part}"`;
    yield* problemWhen(!pattern.test(part), itemPath(path, index), message);
  }
}
