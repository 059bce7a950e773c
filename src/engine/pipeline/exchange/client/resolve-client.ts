import type { ListenerSettings } from '../../../../shared/ir/listener.js';
import type { DownstreamContext } from '../contracts/downstream.js';
import type { RequestHead } from '../message/heads.js';
import type { Client } from './client.js';
import { alignForwardedFields, forwardedClient, type ProxyTrust } from './forwarded-client.js';
import { TrustedProxies } from './trusted-proxies.js';

/** The only place that determines the client. Call it before any step changes the request. */
export function resolveClient(context: DownstreamContext, request: RequestHead): Client {
  const peer: Client = {
    address: context.remoteAddress,
    scheme: context.secure ? 'https' : 'http',
    authority: request.authority,
    port: context.publicPort,
    forwardedOrigin: '',
  };
  return context.trusted ? forwardedClient(peer, request.fields, trustOf(context.settings)) : peer;
}

/** Makes the request agree with its client. The codecs have removed the standard forwarding headers of untrusted peers. */
export function alignWithClient(request: RequestHead, client: Client, context: DownstreamContext): void {
  const { clientAddressHeader } = context.settings;
  if (context.trusted) {
    request.scheme = client.scheme;
    alignForwardedFields(client, request.fields);
  } else if (clientAddressHeader !== undefined) request.fields.remove(clientAddressHeader);
}

const trusts = new WeakMap<ListenerSettings, ProxyTrust>();

function trustOf(settings: ListenerSettings): ProxyTrust {
  let trust = trusts.get(settings);
  if (!trust) {
    const proxies = new TrustedProxies(settings.trustedProxies);
    trust = { proxies, addressHeader: settings.clientAddressHeader, hops: settings.trustedHops };
    trusts.set(settings, trust);
  }
  return trust;
}
