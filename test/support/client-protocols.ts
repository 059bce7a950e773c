import { loadQuic } from '../../src/engine/protocols/quic/library.js';
import { hasEpoll } from '../../src/engine/transport/epoll/system-calls.js';

/** How a fixture sends its requests. Over TCP, each request may select HTTP/1.1 or HTTP/2. */
export type ClientProtocol = 'TCP' | 'HTTP/3';

export function canServeHttp3(): boolean {
  try {
    loadQuic();
    return hasEpoll();
  } catch {
    return false;
  }
}

/** Defines the suite once for each protocol that this machine can serve. */
export function describeOverProtocols(
  title: string,
  define: (this: Mocha.Suite, protocol: ClientProtocol) => void,
): void {
  const protocols: readonly ClientProtocol[] = canServeHttp3() ? ['TCP', 'HTTP/3'] : ['TCP'];
  for (const protocol of protocols)
    describe(`${title}, over ${protocol}`, function () {
      define.call(this, protocol);
    });
}
