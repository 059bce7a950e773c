import { isDeepStrictEqual } from 'node:util';

import { isSameTrust } from '../../../shared/ir/tls.js';
import type { DownstreamContext } from '../../pipeline/exchange/downstream/downstream.js';
import { type Handshake, handshakeOf } from '../../pipeline/exchange/downstream/handshake.js';
import { type ListenerRuntime, tlsServerFor } from './connection-acceptor.js';
import { NO_SERVER } from '../../pipeline/routing/table-router.js';

/**
 * Applies the current state of a listener to an open connection: its server name selects the server anew. Returns false
 * if a new connection would be set up differently, so this one must be drained. Certificates are not compared, because a
 * renewal changes nothing for a client that has accepted the former one.
 */
export function followListener(context: DownstreamContext, runtime: ListenerRuntime | undefined): boolean {
  const { handshake } = context;
  if (runtime?.listener.protocol !== (handshake ? 'tls' : 'http')) return detach(context);
  if (handshake && !followServer(context, handshake, runtime)) return false;
  const { settings, publicPort = context.publicPort } = runtime.listener;
  return publicPort === context.publicPort && isDeepStrictEqual(settings, context.settings);
}

function followServer(context: DownstreamContext, handshake: Handshake, runtime: ListenerRuntime): boolean {
  const found = tlsServerFor(runtime, handshake.serverName);
  if (!found?.tls || found.stream) return detach(context);
  const wanted = handshakeOf(handshake.serverName, found.server);
  if (wanted.clientValidation === 'require' && !context.isClientVerified) return detach(context);
  context.sniServer = found.server.hostname;
  return (
    wanted.clientValidation === handshake.clientValidation &&
    isSameTrust(wanted.clientCa, handshake.clientCa) &&
    isDeepStrictEqual(wanted.parameters, handshake.parameters)
  );
}

/** A new connection would be refused, so the requests that were already on their way get 421. */
function detach(context: DownstreamContext): false {
  context.sniServer = NO_SERVER;
  return false;
}
