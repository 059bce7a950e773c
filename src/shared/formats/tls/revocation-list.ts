/**
 * Certificate revocation lists (RFC 5280 section 5). The control plane reads each list once, into memory that the
 * workers share. OpenSSL and ASN.1 libraries build objects for every entry, which would stall each worker.
 */
import { constants, hash, verify, type X509Certificate } from 'node:crypto';

import { BoundedMap } from '../../util/collections/bounded-map.js';
import { WeakCache } from '../../util/collections/weak-cache.js';
import { messageOf } from '../../util/errors.js';

export interface RevocationList {
  /** The SHA-256 digest of `der`. */
  readonly digest: string;
  readonly der: SharedArrayBuffer;
  /** The number of revoked certificates. */
  readonly entries: number;
  /** The revoked serial numbers, sorted and padded with zeros to the same length. */
  readonly serialNumbers: SharedArrayBuffer;
  readonly thisUpdateMs: number;
  readonly nextUpdateMs: number;
}

export interface Revocations {
  readonly lists: readonly RevocationList[];
  /** The reason why a part of the text is missing from `lists`. */
  readonly problem?: string;
}

const MAX_ENTRIES = 250_000;
const MAX_LISTS = 1000;
/** RFC 5280 allows 20 bytes, which some CAs exceed. */
const MAX_SERIAL_BYTES = 64;
const NOT_A_LIST = 'is not a PEM-encoded CRL';
const [INTEGER, SEQUENCE, UTC_TIME, GENERALIZED_TIME, TAGGED] = [0x02, 0x30, 0x17, 0x18, 0xa0];
const [USERS_ONLY, AUTHORITIES_ONLY] = [0x81, 0x82];
const [DELTA, DISTRIBUTION_POINT, AUTHORITY_KEY] = ['0603551d1b', '0603551d1c', '0603551d23'];
const EMPTY: Buffer = Buffer.alloc(0);

/** The hash of a signature algorithm, by the object identifiers of RSA, ECDSA, DSA and the parameters of RSA-PSS. */
const HASHES = Object.entries({
  sha256: /f70d01010b|ce3d040302|6503040302|6503040201/,
  sha384: /f70d01010c|ce3d040303|6503040202/,
  sha512: /f70d01010d|ce3d040304|6503040203/,
  sha224: /f70d01010e|ce3d040301|6503040204/,
  sha1: /f70d010105|ce3d0401|ce380403|f70d01010a/,
  md5: /f70d010104/,
});
const RSA_PSS = 'f70d01010a';

const byDigest = new WeakCache<Revocations>();

/** Equal texts, such as the copies of a Secret in many namespaces, share one result. */
export function readRevocations(pem: string): Revocations {
  return byDigest.get(hash('sha256', pem), () => readLists(pem));
}

function readLists(pem: string): Revocations {
  const blocks = pem.split('-----BEGIN X509 CRL-----').slice(1);
  const lists: RevocationList[] = [];
  let problem = blocks.length === 0 ? NOT_A_LIST : undefined;
  if (blocks.length > MAX_LISTS) problem = 'has more than 1,000 CRLs';
  let maxEntries = MAX_ENTRIES;
  for (const block of blocks.slice(0, MAX_LISTS)) {
    try {
      const list = readList(Buffer.from(block.split('-', 1).join(), 'base64'), maxEntries);
      maxEntries -= list.entries;
      lists.push(list);
    } catch (error) {
      problem ??= messageOf(error);
    }
  }
  return { lists, ...(problem !== undefined && { problem }) };
}

function readList(der: Buffer, maxEntries: number): RevocationList {
  const { thisUpdate, nextUpdate, revoked, signature } = fieldsOf(der);
  if (signature.length === 0) throw new Error(NOT_A_LIST);
  const numbers: string[] = [];
  for (const entry of elementsOf(revoked)) {
    const [number = EMPTY] = elementsOf(entry);
    if (number[0] !== INTEGER || number.length > MAX_SERIAL_BYTES) throw new Error(NOT_A_LIST);
    if (numbers.push(contentOf(number).toString('latin1')) > maxEntries)
      throw new Error('has more than 250,000 entries; remove the expired certificates');
  }
  const width = numbers.reduce((most, { length }) => Math.max(most, length), 0);
  const sorted = numbers.map((number) => number.padStart(width, '\0')).sort();
  return {
    digest: hash('sha256', der),
    der: toShared(der),
    entries: sorted.length,
    serialNumbers: toShared(Buffer.from(sorted.join(''), 'latin1')),
    thisUpdateMs: timeOf(thisUpdate),
    nextUpdateMs: nextUpdate ? timeOf(nextUpdate) : Number.MAX_SAFE_INTEGER,
  };
}

export function toPem({ der }: RevocationList): string {
  const lines = Buffer.from(der)
    .toString('base64')
    .replaceAll(/.{1,64}/g, '$&\n');
  return `-----BEGIN X509 CRL-----\n${lines}-----END X509 CRL-----\n`;
}

const signatureChecks = new BoundedMap<boolean>(10_000);

/** Returns the lists that a CA has issued and signed. */
export function listsOf(
  issuer: X509Certificate,
  lists: readonly RevocationList[],
): readonly RevocationList[] {
  return lists.filter((list) => {
    const key = list.digest + issuer.fingerprint256;
    return (
      signatureChecks.get(key) ?? signatureChecks.getOrAdd(key, isSignedBy(issuer, Buffer.from(list.der)))
    );
  });
}

function isSignedBy(certificate: X509Certificate, der: Buffer): boolean {
  try {
    const { issuer, signed, algorithm, signature } = fieldsOf(der);
    const [, , , , subject = EMPTY] = certificateFieldsOf(certificate);
    const identifiers = algorithm.toString('hex');
    const [name = null] = HASHES.find(([, pattern]) => pattern.test(identifiers)) ?? [];
    const padding = identifiers.includes(RSA_PSS) ? constants.RSA_PKCS1_PSS_PADDING : undefined;
    return (
      nameOf(issuer) === nameOf(subject) &&
      verify(name, signed, { key: certificate.publicKey, padding }, contentOf(signature).subarray(1))
    );
  } catch {
    // The algorithm does not suit the key.
    return false;
  }
}

/** Whether the list has the serial number of a certificate of its issuer. */
export function revokes({ serialNumbers, entries }: RevocationList, certificate: X509Certificate): boolean {
  const sorted = Buffer.from(serialNumbers);
  const width = sorted.length / entries;
  const [number = EMPTY] = certificateFieldsOf(certificate);
  const wanted = contentOf(number).toString('latin1').padStart(width, '\0');
  for (let [low, high] = [0, entries]; low < high;) {
    const middle = (low + high) >>> 1;
    const found = sorted.toString('latin1', middle * width, (middle + 1) * width);
    if (found === wanted) return true;
    if (found < wanted) low = middle + 1;
    else high = middle;
  }
  return false;
}

/**
 * Whether a list applies to a certificate. It does not if it has another scope or an unknown critical extension (section
 * 6.3.3).
 */
export function covers({ der }: RevocationList, certificate: X509Certificate): boolean {
  return [...elementsOf(fieldsOf(Buffer.from(der)).extensions)].every((extension) => {
    const [identifier = EMPTY, ...rest] = elementsOf(extension);
    const id = identifier.toString('hex');
    const isCritical = rest.length > 1;
    if (id !== DISTRIBUTION_POINT) return !isCritical || id === DELTA || id === AUTHORITY_KEY;
    return [...elementsOf(contentOf(rest.at(-1) ?? EMPTY))].every((field) =>
      field[0] === TAGGED
        ? [...elementsOf(contentOf(field))].some((name) => certificate.raw.includes(name))
        : field[0] === (certificate.ca ? AUTHORITIES_ONLY : USERS_ONLY),
    );
  });
}

type ListFields = Readonly<
  Record<'signed' | 'algorithm' | 'signature' | 'issuer' | 'thisUpdate' | 'revoked' | 'extensions', Buffer>
> & { readonly nextUpdate: Buffer | undefined };

function fieldsOf(der: Buffer): ListFields {
  const [signed = EMPTY, algorithm = EMPTY, signature = EMPTY] = elementsOf(der);
  const [, issuer = EMPTY, thisUpdate = EMPTY, ...rest] = [...elementsOf(signed)].filter(
    ([tag]) => tag !== INTEGER,
  );
  const nextUpdate = rest.find(([tag]) => tag === UTC_TIME || tag === GENERALIZED_TIME);
  const revoked = rest.find(([tag]) => tag === SEQUENCE) ?? EMPTY;
  const extensions = contentOf(rest.find(([tag]) => tag === TAGGED) ?? EMPTY);
  return { signed, algorithm, signature, issuer, thisUpdate, nextUpdate, revoked, extensions };
}

/** The serial number, signature algorithm, issuer, validity and subject, followed by the other fields. */
function certificateFieldsOf({ raw }: X509Certificate): readonly Buffer[] {
  const [signed = EMPTY] = elementsOf(raw);
  return [...elementsOf(signed)].filter(([tag]) => tag !== TAGGED);
}

/** Names are compared regardless of string types, case and spaces (section 7.1). */
function nameOf(name: Buffer): string {
  const attributes = [...elementsOf(name)].flatMap((part) => [...elementsOf(part)]);
  return attributes
    .flatMap((attribute) => [...elementsOf(attribute)].map(contentOf))
    .join()
    .toLowerCase()
    .replaceAll(/[\0 ]/g, '');
}

function timeOf(time: Buffer): number {
  const text = contentOf(time).toString('latin1');
  const century = time[0] === UTC_TIME ? (text < '50' ? '20' : '19') : '';
  const ms = Date.parse((century + text).replace(/^(\d{4})(..)(..)(..)(..)/, '$1-$2-$3T$4:$5:'));
  if (Number.isNaN(ms)) throw new Error(NOT_A_LIST);
  return ms;
}

/** The DER elements inside an element, each with its tag and length. */
function* elementsOf(parent: Buffer): Generator<Buffer, undefined> {
  const content = contentOf(parent);
  for (let at = 0; at < content.length;) {
    const { end } = boundsOf(content, at);
    yield content.subarray(at, end);
    at = end;
  }
}

function contentOf(element: Buffer): Buffer {
  if (element.length === 0) return element;
  const { start, end } = boundsOf(element, 0);
  return element.subarray(start, end);
}

function boundsOf(bytes: Buffer, at: number): { readonly start: number; readonly end: number } {
  let length = bytes[at + 1] ?? Infinity;
  const start = at + 2 + (length & 0x80 ? length & 0x7f : 0);
  if (length & 0x80) length = bytes.subarray(at + 2, start).reduce((sum, byte) => sum * 256 + byte, 0);
  if (start + length > bytes.length) throw new Error(NOT_A_LIST);
  return { start, end: start + length };
}

function toShared(bytes: Buffer): SharedArrayBuffer {
  const shared = new SharedArrayBuffer(bytes.length);
  bytes.copy(Buffer.from(shared));
  return shared;
}
