import type { Ingress, IngressBackend } from '../ingress/index.js';
import { fieldPath, itemPath, type FieldProblem } from '../validation/field-problem.js';
import { problemWhen } from './rule.js';

/** The API server's rules: something to serve, absolute paths, and one backend for each path. */
export function* ingressPaths({ spec }: Ingress): Generator<FieldProblem> {
  const { defaultBackend, rules = [] } = spec;
  yield* problemWhen(!defaultBackend && rules.length === 0, 'spec', 'must have rules or a defaultBackend');
  if (defaultBackend) yield* oneBackend(defaultBackend, 'spec.defaultBackend');
  for (const [index, { http }] of rules.entries()) {
    const paths = `${itemPath('spec.rules', index)}.http.paths`;
    for (const [at, { path, pathType, backend }] of (http?.paths ?? []).entries()) {
      const field = itemPath(paths, at);
      yield* problemWhen(
        !path.startsWith('/') && pathType !== 'ImplementationSpecific',
        fieldPath(field, 'path'),
        'must start with "/"',
      );
      yield* oneBackend(backend, fieldPath(field, 'backend'));
    }
  }
}

function* oneBackend({ service, resource }: IngressBackend, field: string): Generator<FieldProblem> {
  yield* problemWhen(
    (service === undefined) === (resource === undefined),
    field,
    'must be a service or a resource',
  );
  if (!service) return;
  const { name, number } = service.port;
  yield* problemWhen(
    (name === undefined) === (number === undefined),
    `${field}.service.port`,
    'must have a name or a number',
  );
}
