import type { IncomingHttpHeaders } from 'node:http';

import type { ActionGate } from './action-gate.js';

export interface Caller {
  readonly remoteAddress: string | undefined;
  readonly headers: IncomingHttpHeaders;
}

export interface Denial {
  readonly status: number;
  readonly reason: string;
}

const RULE = 'Request data is served only through localhost or with a management token';
const LOOPBACK_PEER = /^(?:::1$|(?:::ffff:)?127\.)/;
const LOOPBACK_HOST = /^(?:localhost|127(?:\.\d{1,3}){3}|\[::1\])(?::\d{1,5})?$/i;
const PROXY_HEADERS = ['forwarded', 'via', 'x-forwarded-for'];

/** Returns undefined if the caller may see what clients have requested: the live tail and cached URLs. */
export async function guardRequestData(
  caller: Caller,
  gate: ActionGate | undefined,
): Promise<Denial | undefined> {
  if (isLocal(caller)) return undefined;
  const { authorization } = caller.headers;
  if (authorization === undefined || !gate)
    return { status: 401, reason: `${RULE}. Use "kubectl trickster", or send a token from mgmt.token_file.` };
  const admission = await gate.admit(authorization, undefined);
  return 'status' in admission
    ? { status: admission.status, reason: `${RULE}: ${admission.reason}.` }
    : undefined;
}

/**
 * A loopback peer is not enough. After DNS rebinding, another site's page connects from the operator's own browser, but
 * with that site's name as its Host. A local proxy connects from loopback on behalf of anyone.
 */
function isLocal({ remoteAddress = '', headers }: Caller): boolean {
  return (
    LOOPBACK_PEER.test(remoteAddress) &&
    LOOPBACK_HOST.test(headers.host ?? '') &&
    !PROXY_HEADERS.some((name) => name in headers) &&
    // Another site cannot read a response, but it could occupy the tail streams. Following a link is harmless.
    (headers['sec-fetch-site'] !== 'cross-site' || headers['sec-fetch-dest'] === 'document')
  );
}
