/**
 * The least that Node can do, on libuv's handles: one port passes short messages to the origin and back without reading
 * them, the other makes TLS handshakes and nothing else. Arguments: both ports, that of the origin, files of chain and key.
 */
import { readFileSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import { loadBindings, type TcpHandle } from '../../../src/engine/transport/handle/handle-bindings.js';

const [http, https, origin, chainFile = '', keyFile = ''] = process.argv.slice(2);
const LOOPBACK = '127.0.0.1';
const bindings = loadBindings();
const readBuffer = Buffer.alloc(65_536);
const request = new bindings.WriteWrap();
const secureContext = createSecureContext({
  cert: readFileSync(chainFile),
  key: readFileSync(keyFile),
  sessionIdContext: 'bare',
  honorCipherOrder: true,
});
/** Their native objects are weak. */
const securing = new Set<object>();
const nothing = (): undefined => undefined;

function listen(port: number, serve: (client: TcpHandle) => void): void {
  const server = new bindings.TCP(bindings.serverType);
  server.onconnection = (_status, client) => {
    if (client) serve(client);
  };
  const status = server.bind(LOOPBACK, port, 0) || server.setNoDelay(true) || server.listen(4096);
  if (status !== 0) throw new Error(`listen on port ${port}: errno ${-status}`);
}

function pass(from: TcpHandle, to: TcpHandle): void {
  from.onread = () => {
    const length = bindings.state[bindings.readBytesOrError] ?? 0;
    if (length > 0) to.writeBuffer(request, readBuffer.subarray(0, length));
    if (length < 0) for (const handle of [from, to]) handle.close(nothing);
    return undefined;
  };
  from.useUserBuffer(readBuffer);
  from.readStart();
}

listen(Number(https), (client) => {
  const tls = bindings.wrapTls(client, secureContext.context, true, false);
  securing.add(tls);
  tls.onhandshakedone = nothing;
  tls.onerror = tls.onread = () => {
    if (securing.delete(tls)) client.close(tls.destroySSL.bind(tls));
    return undefined;
  };
  tls.useUserBuffer(readBuffer);
  tls.readStart();
});

listen(Number(http), (client) => {
  const backend = new bindings.TCP(bindings.socketType);
  const connecting = new bindings.TCPConnectWrap();
  connecting.oncomplete = () => {
    pass(client, backend);
    pass(backend, client);
  };
  backend.setNoDelay(true);
  backend.connect(connecting, LOOPBACK, Number(origin));
});
