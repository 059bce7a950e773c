import { atField, joinMessages } from '../../../shared/causes/problem-message.js';
import type { SubjectAltName } from '../../../shared/ir/tls.js';
import type { BackendTlsPolicy } from '../../apis/gateway/backend-tls-policy.js';
import type { LocalObjectReference } from '../../apis/gateway/references.js';
import type { Condition } from '../../apis/meta.js';
import { objectRefOf } from '../../apis/object-ref.js';
import { checkBackendTlsPolicy } from '../checks/backend-tls-policy.js';
import type { Checked, PolicyCheck } from '../checks/checked.js';
import { backendTlsConditions } from '../conditions/backend-tls-policy.js';
import { joinConditions } from '../conditions/condition.js';
import { createdAtOf } from '../conflicts/precedence.js';
import type { Scope } from '../context.js';
import { ignoredFieldsOf } from '../nodes/unsupported-fields.js';
import { readCaBundle } from '../references/ca-bundle.js';
import type { BackendTlsNode, BackendTlsTarget } from './backend-tls-node.js';
import { readTlsOptions } from './backend-tls-options.js';

export function resolveBackendTlsPolicy(
  policy: Checked<BackendTlsPolicy, PolicyCheck>,
  scope: Scope,
): BackendTlsNode {
  const { metadata, spec } = policy;
  const trust = resolveTrust(policy, scope);
  const { certificate, problem, ...handshake } = readTlsOptions(policy, scope);
  const fault = problem ?? (policy.check ?? checkBackendTlsPolicy(policy)).fault;
  const accepted = fault === undefined ? trust.refused : backendTlsConditions.invalid(fault);
  return {
    id: `${metadata.namespace}/${metadata.name}`,
    createdAt: createdAtOf(policy),
    ref: objectRefOf('BackendTLSPolicy', policy),
    generation: metadata.generation ?? 0,
    targets: targetsOf(policy),
    ...(!accepted && {
      tls: {
        serverName: spec.validation.hostname,
        ...(trust.caBundle !== undefined && { caBundle: trust.caBundle }),
        subjectAltNames: subjectAltNamesOf(policy),
        ...handshake,
        ...(certificate && { clientCertificate: certificate.key }),
      },
    }),
    ...(certificate && { certificate }),
    accepted: accepted ?? backendTlsConditions.accepted(),
    resolvedRefs: trust.unresolved ?? backendTlsConditions.resolvedRefs(),
    ...ignoredFieldsOf(policy),
  };
}

/** Other kinds are not backends here, and are left to other controllers. */
function targetsOf({ metadata, spec }: BackendTlsPolicy): readonly BackendTlsTarget[] {
  return spec.targetRefs.flatMap(({ group, kind, name, sectionName }) =>
    group === '' && kind === 'Service'
      ? [{ service: `${metadata.namespace}/${name}`, ...(sectionName !== undefined && { sectionName }) }]
      : [],
  );
}

interface Trust {
  readonly caBundle?: string;
  readonly unresolved?: Condition;
  readonly refused?: Condition;
}

/** The CAs of all references that are good; the first bad one gives the reason, and the message names all. */
function resolveTrust({ metadata, spec }: BackendTlsPolicy, scope: Scope): Trust {
  const { caCertificateRefs = [] } = spec.validation;
  if (caCertificateRefs.length === 0) return {};
  const results = caCertificateRefs.map((ref, index) =>
    resolveCaBundle(ref, { namespace: metadata.namespace, index }, scope),
  );
  const bundles = results.flatMap((result) => (typeof result === 'string' ? [result] : []));
  const problems = results.flatMap((result) => (typeof result === 'string' ? [] : [result]));
  const message = joinMessages(problems);
  const unresolved = joinConditions(problems);
  return {
    ...(bundles.length > 0 && { caBundle: bundles.join('\n') }),
    ...(unresolved && { unresolved }),
    ...(bundles.length === 0 && { refused: backendTlsConditions.noValidCaCertificate(message) }),
  };
}

/** The PEM text, or what is wrong with the reference. */
function resolveCaBundle(
  { group, kind, name }: LocalObjectReference,
  { namespace, index }: { readonly namespace: string; readonly index: number },
  scope: Scope,
): string | Condition {
  const bundle = readCaBundle({ group, kind, key: `${namespace}/${name}` }, scope);
  if ('pem' in bundle) return bundle.pem;
  const message = atField(`spec.validation.caCertificateRefs[${index}]`, bundle);
  return bundle.fault === 'kind'
    ? backendTlsConditions.invalidKind(message)
    : backendTlsConditions.invalidCaCertificateRef(message);
}

function subjectAltNamesOf({ spec }: BackendTlsPolicy): readonly SubjectAltName[] {
  return (spec.validation.subjectAltNames ?? []).flatMap(
    ({ type, hostname, uri }): readonly SubjectAltName[] => {
      if (type === 'Hostname') return hostname === undefined ? [] : [{ type: 'hostname', value: hostname }];
      return uri === undefined ? [] : [{ type: 'uri', value: uri }];
    },
  );
}
