/** Recognizes signed requests, such as those of S3 clients. The gateway never verifies a signature. */
import type { RequestHead } from './heads.js';

const SIGNATURE_FIELDS = ['authorization', 'signature', 'signature-input'];

/** AWS Signature Version 4 and its relatives list the headers in `Authorization`, or in a presigned URL. */
const LISTED = /\bSignedHeaders=([^,&\s]*)/;
const PRESIGNED = /[?&]X-(?:Amz|Goog)-SignedHeaders=([^&]*)/;
/** The list of signed headers in the HTTP Signatures drafts that preceded RFC 9421. */
const QUOTED_LIST = /\bheaders="([^"]*)"/;
/** Azure's Shared Key signs these headers even when they are absent. */
const SHARED_KEY_HEADERS = ['if-modified-since', 'if-none-match', 'range'];

/** Returns the headers that the signature of a request covers, in lower case. Undefined if the request is not signed. */
export function signedHeadersOf({ fields, path }: RequestHead): readonly string[] | undefined {
  const presigned = path.includes('-SignedHeaders=') ? PRESIGNED.exec(path)?.[1] : undefined;
  if (presigned !== undefined) return namesIn(presigned.replaceAll(/%3b/gi, ';'));
  if (!SIGNATURE_FIELDS.some((name) => fields.has(name))) return undefined;
  // RFC 9421 §4.1. Names of parameters end up in the list too, which does no harm.
  if (fields.has('signature-input')) return namesIn(fields.getAll('signature-input').join());
  return headersSignedBy(fields.get('signature') ?? fields.get('authorization') ?? '');
}

function headersSignedBy(credentials: string): readonly string[] | undefined {
  if (credentials.startsWith('SharedKey ')) return SHARED_KEY_HEADERS;
  if (/^(AWS|SharedKeyLite) /.test(credentials)) return [];
  const list = (LISTED.exec(credentials) ?? QUOTED_LIST.exec(credentials))?.[1];
  return list === undefined ? undefined : namesIn(list);
}

function namesIn(list: string): readonly string[] {
  return list.toLowerCase().match(/[\w-]+/g) ?? [];
}
