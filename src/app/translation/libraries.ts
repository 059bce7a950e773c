import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';

import { compileWholeText } from '../../shared/formats/regex/metered-regex.js';
import type {
  AddressRange,
  CaBundleCheck,
  CertificateCheck,
  CertificatePair,
  Libraries,
} from '../../control-plane/graph/libraries.js';
import {
  type ChainValidity,
  chainValidity,
  validityProblem,
} from '../../shared/formats/tls/chain-validity.js';
import { dnsNames } from '../../shared/formats/tls/certificates.js';
import { messageOf } from '../../shared/util/errors.js';
import { formatIp, type IpRange, parseIp, parseIpRange } from '../../shared/formats/network/ip-range.js';
import {
  MAX_PATTERN_SIZE,
  PatternTooLarge,
  rejectHugePattern,
} from '../../shared/formats/regex/pattern-size.js';
import { FilterCompiler } from '../../engine/scripting/sandbox/filter-compiler.js';

const PEM_CERTIFICATE = /-----BEGIN CERTIFICATE-----[\s\S]+?-----END CERTIFICATE-----/g;

/**
 * The library functions of graph and translation, each memoised on its argument. `lastGood` gives the pair that is
 * served under a Secret (`namespace/name`).
 */
export function createLibraries(
  now: () => number,
  lastGood?: (secret: string) => CertificatePair | undefined,
): Libraries {
  const certificates = memoised((pair: string) => {
    const [chain = '', key = ''] = pair.split(SEPARATOR);
    return checkCertificate(chain, key, now());
  });
  const regexes = memoised(checkRegex);
  return {
    checkCertificate: (chain, privateKey) => certificates(`${chain}${SEPARATOR}${privateKey}`),
    checkCaBundle: memoised(checkCaBundle),
    regexProblem: (pattern) => regexes(pattern).problem,
    regexSize: (pattern) => regexes(pattern).size,
    regexSizeProblem: (pattern) => regexes(pattern).sizeProblem,
    compileFilter: (program, namespace) => FILTER_COMPILER.compile(program, namespace),
    parseAddressRange: memoised(parseAddressRange),
    canonicalAddress: memoised(canonicalAddress),
    hasExpired: (atMs) => atMs <= now(),
    ...(lastGood && { lastGoodCertificate: lastGood }),
  };
}

const FILTER_COMPILER = new FilterCompiler();
const SEPARATOR = '\0';
const MEMO_SIZE = 10_000;

/** Caches results. The cache is cleared when it is full, so changing inputs cannot exhaust memory. */
function memoised<R>(calculate: (argument: string) => R): (argument: string) => R {
  let results = new Map<string, R>();
  return (argument) => {
    if (results.has(argument)) {
      // A result may be `undefined`, so `has` decides; the map holds what R says.
      return results.get(argument) as R;
    }
    if (results.size >= MEMO_SIZE) results = new Map();
    const result = calculate(argument);
    results.set(argument, result);
    return result;
  };
}

function checkCertificate(chain: string, privateKey: string, now: number): CertificateCheck {
  const blocks = chain.match(PEM_CERTIFICATE) ?? [];
  if (blocks.length === 0) return { ok: false, problem: 'contains no PEM certificate' };
  let key: KeyObject;
  try {
    key = createPrivateKey(privateKey);
  } catch (error) {
    const encrypted = privateKey.includes('ENCRYPTED');
    return {
      ok: false,
      problem: encrypted ? 'has an encrypted key; decrypt it' : `has an invalid key: ${messageOf(error)}`,
    };
  }
  try {
    const certificates = blocks.map((block) => new X509Certificate(block));
    // `KeyObject.equals` leaves an error in OpenSSL's queue for keys of different types, which fails the next Secret.
    const at = certificates.findIndex((certificate) => certificate.checkPrivateKey(key));
    const leaf = certificates[at];
    if (!leaf) return { ok: false, problem: 'has a key that does not match the certificate' };
    const ordered = at === 0 ? chain : [blocks[at], ...blocks.toSpliced(at, 1), ''].join('\n');
    // The TLS library has the final say on whether the pair is usable.
    createSecureContext({ cert: ordered, key: privateKey });
    return {
      ok: true,
      names: dnsNames(leaf),
      ...(at > 0 && { chain: ordered }),
      identity: `serial ${leaf.serialNumber}, valid until ${leaf.validToDate.toISOString()}`,
      ...expiryWarning(chainValidity(leaf, certificates.toSpliced(at, 1)), now),
    };
  } catch (error) {
    return { ok: false, problem: `contains an invalid certificate: ${messageOf(error)}` };
  }
}

/** The result of a check is memoised, so it reports only expiry, which is permanent. */
function expiryWarning(validity: ChainValidity, now: number): { readonly warning?: string } {
  const problem = validityProblem(validity, now);
  if (problem?.state !== 'expired') return {};
  const { issuer, text } = problem;
  return { warning: issuer === undefined ? text : `the CA certificate ${issuer} in the chain ${text}` };
}

function checkCaBundle(pem: string): CaBundleCheck {
  const blocks = pem.match(PEM_CERTIFICATE) ?? [];
  if (blocks.length === 0) return { ok: false, problem: 'contains no PEM certificate' };
  const usable = blocks.filter(isCertificate);
  if (usable.length === 0) return { ok: false, problem: 'contains no valid certificate' };
  return { ok: true, pem: `${usable.join('\n')}\n` };
}

function isCertificate(pem: string): boolean {
  try {
    new X509Certificate(pem);
    return true;
  } catch {
    return false; // the caller counts what is left
  }
}

interface RegexCheck {
  readonly size: number;
  readonly problem?: string;
  readonly sizeProblem?: string;
}

function checkRegex(pattern: string): RegexCheck {
  try {
    rejectHugePattern(pattern);
    const { size } = compileWholeText(pattern);
    if (size > MAX_PATTERN_SIZE) throw new PatternTooLarge(String(size));
    return { size };
  } catch (error) {
    const problem = messageOf(error);
    return { size: 0, problem, ...(error instanceof PatternTooLarge && { sizeProblem: problem }) };
  }
}

function parseAddressRange(text: string): AddressRange | undefined {
  const range = parseIpRange(text);
  if (!range) return undefined;
  return {
    contains: (address) => {
      const ip = parseIp(address);
      return ip?.version === range.version && ip.value >= range.first && ip.value <= range.last;
    },
    addresses: () => addressesOf(range),
  };
}

function* addressesOf({ version, first, last }: IpRange): Generator<string> {
  for (let value = first; value <= last; value += 1n) yield formatIp({ version, value });
}

function canonicalAddress(text: string): string | undefined {
  const ip = parseIp(text);
  return ip && formatIp(ip);
}
