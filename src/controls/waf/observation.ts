/** Describes a request in detect mode for `tune-waf`, in terms that a policy can use. */
import type { CheckedRequest } from '../../engine/pipeline/exchange/backend/backend-checks.js';
import { formatIp, parseIp } from '../../shared/formats/network/ip-range.js';
import {
  needsExclusion,
  UPLOAD_FOLDER_DEPTH,
  type WafMatch,
  type WafObservation,
} from '../../shared/ir/waf-finding.js';
import { HOST, MEDIA_TYPE, METHOD } from './config.js';
import { nameOf, pathPatternOf, type RequestTarget } from './exclusions.js';
import { mediaTypeOf } from './transaction.js';

/** The rule with which the Core Rule Set refuses a request. */
const SCORE_EXCEEDED = 949_110;
const MALFORMED_BODY = 200_002;
/** A position in a list or a formset, as in `json.array_3.text` and `body-3-value`. It differs between requests. */
const NUMBERED = /(?:^|[.[-]|array_)\d+(?:$|[.\]-])/;

const isBodyRule = (rule: number): boolean => Math.floor(rule / 100) === 2_000;

export interface Observed {
  readonly checked: CheckedRequest;
  readonly target: RequestTarget;
  readonly matches: readonly WafMatch[];
  /** The limit that the body exceeds, with its value. */
  readonly exceeded: WafObservation['oversize'];
  readonly maxBodyBytes: number;
}

/**
 * The size that a policy needs for a body. A chunked body has been counted only when its request has ended. If only
 * the beginning of a compressed body was inspected, the rest is taken to expand as much.
 */
export function oversizeOf(
  [setting, limit]: NonNullable<WafObservation['oversize']>,
  sentBytes: number,
  expansion: number,
): WafObservation['oversize'] {
  return [setting, 2 ** Math.ceil(Math.log2(Math.max(sentBytes * Math.max(1, expansion), limit + 1)))];
}

/** Undefined if block mode would forward the request too. `oversize` has the limit, for {@link oversizeOf}. */
export function observationOf(
  observed: Observed,
): Omit<WafObservation, 'policy' | 'atMs' | 'hasFailed'> | undefined {
  const { checked, target, matches, maxBodyBytes } = observed;
  const { request, client, body } = checked;
  const mediaType = mediaTypeOf(checked);
  const bytes = Math.max(request.contentLength, body.length);
  // The library reports large fields of a multipart body as it does a malformed one.
  const hasLargeFields =
    mediaType.startsWith('multipart/') &&
    bytes > maxBodyBytes &&
    matches.some(({ rule }) => rule === MALFORMED_BODY);
  const exceeded =
    observed.exceeded ?? (hasLargeFields ? (['maxBodySize', maxBodyBytes] as const) : undefined);
  const isOverThreshold = matches.some(({ rule }) => rule === SCORE_EXCEEDED);
  const causes = matches
    .filter(({ rule, field }) => field !== undefined && (isOverThreshold || isBodyRule(rule)))
    .filter(({ rule }) => !(hasLargeFields && rule === MALFORMED_BODY))
    .map((match) => {
      const field = nameOf(match);
      return {
        rule: match.rule,
        message: match.message,
        field: field && NUMBERED.test(field[1]) ? undefined : field,
      };
    });
  if (causes.length === 0 && !exceeded) return undefined;
  // Otherwise one method on many files would evict everything else that its client has shown.
  const path = causes.some(needsExclusion)
    ? pathPatternOf(target.path)
    : uploadFolderOf(request.method, target.path);
  return {
    client: networkOf(client.address),
    target: path !== undefined && HOST.test(target.host) ? { host: target.host, path } : undefined,
    method: METHOD.test(request.method) ? request.method : undefined,
    mediaType: MEDIA_TYPE.test(mediaType) ? mediaType : undefined,
    causes,
    oversize: exceeded,
  };
}

function uploadFolderOf(method: string, path: string): string {
  if (method !== 'PUT') return '/';
  const segments = path.split('/');
  if (segments.at(-1)?.includes('.') === true) segments.pop();
  for (let depth = UPLOAD_FOLDER_DEPTH; depth > 0; depth--) {
    const folder = pathPatternOf(segments.slice(0, depth + 1).join('/'));
    if (folder !== undefined) return folder;
  }
  return '/';
}

/** One client can use every address of an IPv6 network. */
function networkOf(address: string): string {
  const ip = parseIp(address);
  return ip?.version === 6 ? `${formatIp({ version: 6, value: (ip.value >> 64n) << 64n })}/64` : address;
}
