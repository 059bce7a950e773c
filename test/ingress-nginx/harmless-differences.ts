/** The differences that a setup may have although `migrate --report` calls it unchanged. Being listed is not enough. */
import {
  added,
  all,
  any,
  change,
  type Difference,
  field,
  isOwnResponse,
  omitted,
  ROWS,
  type Test,
  theirs,
} from './listed-differences.js';
import { CLIENT_ADDRESS } from './recording.js';

/** The rows of the manual on which neither a client nor an application acts. */
const HARMLESS_ROWS = [
  'Added by the gateway',
  '`auth-cache-key` without `auth-response-headers`',
  'CORS headers',
  'Missing Service; failed connection; failed `auth-url`',
  'Requests to `auth-url` and error pages',
  'Spelling of URLs, lists, cookies and challenges',
  "The gateway's own errors and redirects",
];

const HARMLESS: Readonly<Record<string, Test>> = {
  ...Object.fromEntries(Object.entries(ROWS).filter(([title]) => HARMLESS_ROWS.includes(title))),
  'A value that another header repeats': any(
    omitted(/ x-original-forwarded-for$/),
    all(field(/^backend x-/), (one) => one.theirs === `${one.ours}, ${one.ours}`),
    all(omitted(/^backend host$/), (one) => one.theirs === one.result['backend authority']),
  ),
  'Other details for auxiliary services': any(
    added(/^(auth|errors|mirror) x-/),
    field(/^errors (content-type|x-service-port)$/),
    all(field(/^(auth host|errors x-forwarded-for)$/), (one) => one.ours.startsWith(one.theirs)),
  ),
  'The scheme and port of the client behind a proxy that terminates TLS': all(
    field(/ x-forwarded-port$|^auth x-original-url$/),
    ({ request }) => request.headers?.['X-Forwarded-Proto'] === 'https',
    (one) => one.ours === one.theirs.replace(/^80$/, '443').replace(/^http:/, 'https:'),
  ),
  'Another form of the same refusal': any(
    all(added(/^body$/), (one) => one.ours === 'from auth'),
    all(
      field(/^status$/),
      change(/^(0|[45]..)>200$/),
      isOwnResponse,
      ({ result }) => 'header grpc-status' in result,
    ),
    all(change(/^413>[34]/), isOwnResponse),
    all(added(/^header access-control-/), ({ result }) => result['status'] === 413),
  ),
  'HSTS is missing over HTTP or on an error': all(
    omitted(/^header strict-transport-security$/),
    any(isOwnResponse, ({ request }) => request.url.startsWith('http:')),
  ),
  'More careful cache headers': any(
    all(field(/^header vary$/), (one) => one.ours.toLowerCase().includes(one.theirs.toLowerCase())),
    all(
      added(/^header cache-control$/),
      (one) => one.ours === 'private' && one.request.authReply !== undefined,
    ),
  ),
  'A response is not compressed': all(
    field(/^(body|header (content-encoding|content-type|vary))$/),
    ({ request, result }) =>
      'header content-encoding' in request.result && !('header content-encoding' in result),
  ),
  // It cannot reach an ExternalName that is an address, and mixes up the HTTP/1.1 and gRPC connections to one pod.
  'ingress-nginx fails a valid backend': all(
    change(/^50[23]>200$/),
    ({ setup, request }) => (setup.externalNames ?? request.grpc) !== undefined,
  ),
  'ingress-nginx names the load balancer in its PROXY header': all(
    field(/^text$/),
    theirs(/ PROXY /),
    ({ ours, request }) => request.proxy !== undefined && ours.includes(` PROXY TCP4 ${request.proxy[0]} `),
  ),
  "ingress-nginx loses the client's address": all(
    field(/ x-(real-ip|forwarded-for)$/),
    any(
      theirs(/^127\.0\.0\.1$/),
      (one) => one.request.proxy !== undefined && one.theirs === one.request.from,
    ),
    (one) => one.ours === (one.request.proxy?.[0] ?? one.request.from ?? CLIENT_ADDRESS),
  ),
};

export function harmlessKindOf(difference: Difference): string | undefined {
  return Object.entries(HARMLESS).find(([, test]) => test(difference))?.[0];
}
