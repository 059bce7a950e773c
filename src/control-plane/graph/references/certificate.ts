import { absentGrant, atField, type WithMessage } from '../../../shared/causes/problem-message.js';
import type { SecretObjectReference } from '../../apis/gateway/references.js';
import type { Scope } from '../context.js';
import { isPermitted, type Referrer } from './reference-grant.js';
import type { CertificateNode } from './certificate-node.js';

interface ReferenceProblem extends WithMessage {
  readonly reason: 'RefNotPermitted' | 'Invalid';
}

interface ResolvedCertificates {
  readonly certificates: readonly CertificateNode[];
  /** The first thing that is wrong; the certificates of the other references are still there. */
  readonly problem?: ReferenceProblem;
}

/** Follows references to Secrets: permission first, then kind, then existence, so that nothing is disclosed about objects of others. */
export function resolveCertificates(
  refs: readonly SecretObjectReference[],
  from: Referrer & { readonly field: string },
  scope: Scope,
): ResolvedCertificates {
  const certificates: CertificateNode[] = [];
  let problem: ReferenceProblem | undefined;
  for (const ref of refs) {
    const found = resolveCertificate(ref, from, scope);
    if ('reason' in found) {
      problem ??= found;
      continue;
    }
    if (found.problem !== undefined) problem ??= { reason: 'Invalid', ...atField(from.field, found.problem) };
    if (found.pair) certificates.push(found);
  }
  return problem ? { certificates, problem } : { certificates };
}

function resolveCertificate(
  ref: SecretObjectReference,
  from: Referrer & { readonly field: string },
  scope: Scope,
): CertificateNode | ReferenceProblem {
  const namespace = ref.namespace ?? from.namespace;
  const key = `${namespace}/${ref.name}`;
  const grants = scope.lookup.find('grants', namespace) ?? [];
  const to = { group: ref.group, kind: ref.kind, namespace, name: ref.name };
  if (!isPermitted(from, to, grants)) {
    return {
      reason: 'RefNotPermitted',
      ...atField(from.field, absentGrant(from, to)),
    };
  }
  if (ref.group !== '' || ref.kind !== 'Secret') {
    return {
      reason: 'Invalid',
      ...atField(
        from.field,
        `${ref.kind} of group "${ref.group}" is not supported for certificates; use a core Secret`,
      ),
    };
  }
  return scope.certificateOf(key, scope.lookup.find('secrets', key));
}
