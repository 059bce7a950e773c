/** The differences that follow from the annotations of one Ingress. */
import { readFlag } from '../../annotations/annotation-reader.js';
import type { ClaimedIngress } from '../../claimed-ingresses.js';
import type { Services } from '../../tracked-objects.js';
import { annotationOf, type Difference, differs } from './difference.js';

interface Rule {
  readonly annotation: string;
  /** Whether the difference applies. It is called only if the Ingress has the annotation. */
  readonly applies: (value: string, member: ClaimedIngress, services: Services) => boolean;
  readonly message: string;
}

const ON_ERROR_PAGES =
  'also sets its response headers on the pages of custom-http-errors, unlike in ingress-nginx';

const RULES: readonly Rule[] = [
  ...['block-cidrs', 'enable-brotli', 'ssl-protocols', 'use-gzip'].map((annotation) => ({
    annotation,
    applies: (value: string) => readFlag(value) !== false,
    message: 'is applied, but ingress-nginx reads it only from its ConfigMap',
  })),
  {
    annotation: 'affinity',
    applies: (_value, one) =>
      one.features.paths !== undefined &&
      annotationOf(one, 'session-cookie-path') === '' &&
      one.hosts.some(({ paths }) => paths.some(({ path }) => path.length > 1)),
    message:
      'sets its cookie for the path /, and in ingress-nginx for the regular expression: set session-cookie-path',
  },
  {
    annotation: 'backend-protocol',
    applies: (value) => /^grpcs?$/i.test(value) && value !== value.toUpperCase(),
    message: 'is not in upper case, so only the gateway sends Host and the forwarding headers',
  },
  {
    annotation: 'configuration-snippet',
    applies: (value, one) => hasErrorPages(one) && /\b(more_(set|clear)_headers|always)\b/.test(value),
    message: ON_ERROR_PAGES,
  },
  { annotation: 'custom-headers', applies: (_value, one) => hasErrorPages(one), message: ON_ERROR_PAGES },
  {
    annotation: 'default-backend',
    applies: (_value, { features }, services) =>
      services.get(features.errorService?.key ?? '')?.spec.type === 'ExternalName',
    message: 'is an ExternalName Service, so errors are not replaced: use a Service with endpoints',
  },
  {
    annotation: 'enable-cors',
    applies: (value, one) => readFlag(value) === true && hasErrorPages(one),
    message: ON_ERROR_PAGES,
  },
  {
    annotation: 'enable-cors',
    applies: (value, one) =>
      readFlag(value) === true && /\bif\s*\(/.test(annotationOf(one, 'configuration-snippet')),
    message: 'also applies where an "if" of configuration-snippet is true, unlike in ingress-nginx',
  },
  {
    annotation: 'mirror-target',
    applies: (value, one) =>
      /^http:|^https:\/\/[^/$]+:\d/.test(value) && annotationOf(one, 'mirror-host') === '',
    message: 'gets another Host header than its own name, which ingress-nginx sends: set mirror-host',
  },
  {
    annotation: 'mirror-target',
    applies: (value) => value.endsWith('/$request_uri'),
    message:
      'gets one slash before the path, and two from ingress-nginx: remove the slash before $request_uri',
  },
  {
    annotation: 'server-snippet',
    applies: (_value, { hosts, features: { filters = [] } }) =>
      hosts.some(({ hasSnippetRoot }) => hasSnippetRoot) &&
      filters.some(({ type }) => ['RequestRedirect', 'CORS', 'ExternalAuth'].includes(type)),
    message: 'keeps redirects, CORS and auth-url from applying to unmatched paths, unlike in ingress-nginx',
  },
  {
    annotation: 'ssl-passthrough',
    applies: (_value, { features, hosts }) =>
      features.passesTls === true &&
      hosts.some(({ host, standsFor }) => host.startsWith('*') || standsFor !== undefined),
    message: 'also covers wildcard hosts and aliases, for which ingress-nginx terminates TLS',
  },
  {
    annotation: 'ssl-passthrough',
    applies: (_value, { features, hosts }) =>
      features.passesTls === true &&
      hosts.some(({ host, paths }) => host === '' || paths.every(({ path }) => path.length > 1)),
    message: 'needs a host with the path / in ingress-nginx: add both',
  },
  {
    annotation: 'ssl-passthrough',
    applies: (_value, { features }) => features.passesTls === true && features.traffic?.ipACL !== undefined,
    message:
      'keeps the address lists of the host, which ingress-nginx skips: check that they admit your clients',
  },
  {
    annotation: 'upstream-hash-by',
    applies: (value) => /\$\{?uri\b/.test(value),
    message: 'includes the query in $uri, unlike in ingress-nginx',
  },
];

export function annotationDifferences(member: ClaimedIngress, services: Services): readonly Difference[] {
  return RULES.flatMap(({ annotation, applies, message }) => {
    const value = annotationOf(member, annotation);
    return value !== '' && applies(value, member, services) ? differs(member, annotation, message) : [];
  });
}

function hasErrorPages({ features: { errorService } }: ClaimedIngress): boolean {
  return errorService !== undefined && errorService.statuses.length > 0;
}
