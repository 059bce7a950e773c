import { Http2Bench, IMPATIENT } from './http2-bench.js';
import { RawPeer } from './raw-http2.js';
import { RespondingRunner, type ScriptedResponse } from './relay-runner.js';

/** A server that gives every request the same response, anew for each test, for clients that speak frames by hand. */
class Http2Server {
  bench = new Http2Bench();
  response: ScriptedResponse = { status: 200, fields: ['x-a', 'b'], body: Buffer.from('hello') };
  runner = new RespondingRunner(() => this.response);
  port = 0;

  async start(listener: object): Promise<void> {
    const settings = { writeMs: 400, quietMs: 10_000 };
    this.port = await this.bench.serve(this.runner, settings, {
      settings: { ...IMPATIENT.settings, maxConcurrentStreams: 50, ...listener },
    });
  }

  /** A client that has sent its preface. */
  readonly greeted = (...settings: (readonly [number, number])[]): RawPeer => {
    const peer = new RawPeer(this.bench.socket(this.port));
    peer.greet(...settings);
    return peer;
  };
}

/** Declares the suite with the server of the test that runs. `listener` replaces settings of the listener. */
export function describeHttp2(
  title: string,
  define: (server: () => Http2Server) => void,
  listener = {},
): void {
  describe(title, () => {
    let server: Http2Server;

    beforeEach(async () => {
      server = new Http2Server();
      await server.start(listener);
    });

    afterEach(() => server.bench.close());

    define(() => server);
  });
}
