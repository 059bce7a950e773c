import type { CustomFetchOptions } from 'openid-client';

import type { ControlServices } from '../../../engine/pipeline/access/compiled-control.js';
import type { ProviderOrigin } from './config.js';
import { FieldList } from '../../../engine/pipeline/exchange/message/fields.js';
import { PlainRequestHead } from '../../../engine/pipeline/exchange/message/heads.js';
import { PSEUDONYM } from '../../../engine/pipeline/exchange/message/own-fields.js';
import { callService } from '../../../engine/pipeline/exchange/attempts/service-call.js';
import { ProviderFailure, UnlistedOrigin } from './provider-failure.js';

export type ProviderServices = Pick<ControlServices, 'upstream' | 'wheel'>;

type ProviderFetch = (
  address: string,
  request: Pick<CustomFetchOptions, 'method' | 'headers' | 'body'>,
) => Promise<Response>;

export const PROVIDER_TIMEOUT_MS = 5_000;
const MAX_RESPONSE_BYTES = 256 * 1024;

/**
 * Sends the library's requests through the gateway's upstreams. Only configured origins are reachable, so a discovery document
 * cannot point the gateway at an address that its policy is not allowed to name.
 */
export function providerFetch(
  origins: readonly ProviderOrigin[],
  { upstream, wheel }: ProviderServices,
  setting: 'token' | 'UserInfo' = 'token',
): ProviderFetch {
  return async (address, { method, headers, body: form }) => {
    const url = new URL(address);
    const service = origins.find(({ origin }) => origin === url.origin)?.service;
    if (!service)
      throw new UnlistedOrigin(
        502,
        `The ${setting} endpoint is not on the issuer's host. Set the ${setting} origin to ${url.origin}.`,
      );
    const body = Buffer.from(form instanceof URLSearchParams ? form.toString() : '');
    const fields = new FieldList(
      Object.entries(headers).flatMap(([name, value]) => [name.toLowerCase(), value]),
    );
    // Firewalls in front of providers reject requests without it.
    if (!fields.has('user-agent')) fields.set('user-agent', PSEUDONYM);
    // A provider that is reached through its Service builds its URLs from this.
    fields.set('x-forwarded-proto', url.protocol.slice(0, -1));
    if (body.length > 0) fields.set('content-length', String(body.length));
    const path = url.pathname + url.search;
    const head = new PlainRequestHead({
      method,
      scheme: service.scheme,
      authority: url.host,
      path,
      fields,
      contentLength: body.length,
    });
    const options = {
      wheel,
      timeoutMs: PROVIDER_TIMEOUT_MS,
      maxBytes: MAX_RESPONSE_BYTES,
      needsBody: () => true,
    };
    const response = await callService(upstream(service.upstream), head, options, body);
    const { status } = response;
    if ('detail' in response || status >= 500 || status === 429) {
      const problem = 'detail' in response ? response.detail : `status ${status}`;
      throw new ProviderFailure(503, `The identity provider is unavailable (${problem}). Try again later.`);
    }
    if (response.isCut) throw new ProviderFailure(502, "The identity provider's response exceeds 256 KiB.");
    const received = new Headers();
    response.fields.forEach((name, value) => {
      received.append(name, value);
    });
    return new Response(response.body.length > 0 ? response.body.toString() : null, {
      status,
      headers: received,
    });
  };
}
