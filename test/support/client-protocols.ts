import { loadQuic } from '../../src/engine/protocols/quic/library.js';
import { hasEpoll } from '../../src/engine/transport/epoll/system-calls.js';
import { describeNeeding } from './prerequisites.js';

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

export const describeWithHttp3 = describeNeeding('Linux and a Node.js whose OpenSSL has QUIC', canServeHttp3);

/** Defines the suite once for each protocol. The repeat over HTTP/3 belongs to `make test-all`. */
export function describeOverProtocols(
  title: string,
  define: (this: Mocha.Suite, protocol: ClientProtocol) => void,
): void {
  describe(`${title}, over TCP`, function () {
    define.call(this, 'TCP');
  });
  describeWithHttp3(`${title}, over HTTP/3`, function () {
    define.call(this, 'HTTP/3');
  });
}
