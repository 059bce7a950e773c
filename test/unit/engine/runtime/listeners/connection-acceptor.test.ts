import { expect } from 'chai';
import { TrustedProxies } from '../../../../../src/engine/pipeline/exchange/client-address/trusted-proxies.js';
import type { DownstreamContext } from '../../../../../src/engine/pipeline/exchange/downstream/downstream.js';
import { TimerWheel } from '../../../../../src/engine/base/time/timer-wheel.js';
import { StreamDestination } from '../../../../../src/engine/protocols/l4/stream-destination.js';
import {
  ConnectionAcceptor,
  type ListenerRuntime,
  type TlsServer,
} from '../../../../../src/engine/runtime/listeners/connection-acceptor.js';
import { HostTable } from '../../../../../src/engine/pipeline/routing/host-table.js';
import { CLIENT_HELLO_LIMIT } from '../../../../../src/engine/transport/tls/client-hello.js';
import { HandshakeGate } from '../../../../../src/engine/transport/tls/handshake-gate.js';
import type {
  Connection,
  ConnectionHandler,
  ServerTlsOptions,
  WriteOutcome,
} from '../../../../../src/engine/transport/transport.js';
import {
  DEFAULT_LISTENER_SETTINGS,
  type ListenerSettings,
  type Server,
} from '../../../../../src/shared/ir/listener.js';
import { reportedCauses } from '../../../../support/reported-causes.js';

const KEY = 'tcp/[::]:443';

class FakeConnection implements Connection {
  handler!: ConnectionHandler;
  readonly remoteAddress = '192.0.2.1';
  readonly remotePort = 1111;
  readonly localAddress = '192.0.2.2';
  readonly localPort = 443;
  alpn = '';
  destroyed = false;
  secured: { readonly options: ServerTlsOptions; readonly received: string } | undefined;

  peerCertificate(): undefined {
    return undefined;
  }

  tlsSession(): undefined {
    return undefined;
  }

  readInto(): void {
    // Tests hand bytes over themselves.
  }

  resume(): void {
    // Nothing flows.
  }

  pause(): void {
    // Nothing flows.
  }

  writeConstant(): WriteOutcome {
    return this.write();
  }

  write(): WriteOutcome {
    throw new Error('nothing is written before a protocol is chosen');
  }

  end(): void {
    throw new Error('nothing is ended in order before a protocol is chosen');
  }

  close(): void {
    this.end();
  }

  destroy(): void {
    if (this.destroyed) return;
    this.destroyed = true;
    // Without a handler nobody hears of it.
    (this.handler as ConnectionHandler | undefined)?.onClose(undefined);
  }

  reset(): void {
    this.destroy();
  }

  secure(options: ServerTlsOptions, received: Buffer): void {
    this.secured = { options, received: received.toString('latin1') };
  }

  gives(bytes: Buffer): void {
    this.handler.onRead(bytes, bytes.length);
  }
}

/** Notes what becomes of connections. */
class Fixture {
  readonly received: string[] = [];
  active = 0;
  nowMs = 0;
  context: DownstreamContext | undefined;
  ends: unknown;
  readonly wheel = new TimerWheel(5, () => this.nowMs);
  readonly acceptor: ConnectionAcceptor;

  constructor(runtime: ListenerRuntime | undefined) {
    const count = (what: string) => (): void => {
      this.received.push(what);
    };
    const serve =
      (what: string) =>
      (_connection: Connection, context: DownstreamContext, received: Buffer): void => {
        this.context = context;
        this.received.push(`${what} ${received.toString('latin1')}`.trim());
      };
    this.acceptor = new ConnectionAcceptor({
      runtime: () => runtime,
      servers: { http1: serve('http1'), http2: serve('http2') },
      streams: {
        relay: (_connection, { key }, destination, { ends, received }) => {
          this.ends = ends;
          this.received.push(
            `relay ${key} ${destination?.next(ends.source.address) ?? '-'} ${received.length}`,
          );
        },
        recordRefusal: (_listener, _destination, { serverName = '-' }, { cause }) => {
          this.received.push(`refusal ${serverName} ${cause}`);
        },
      },
      counts: {
        opened: () => void (this.active += 1),
        closed: () => void (this.active -= 1),
        passedOn: count('passed on'),
        refused: count('refused'),
        handshakeFailed: count('handshake failed'),
        active: () => this.active,
      },
      handshakes: new HandshakeGate({}),
      wheel: this.wheel,
    });
  }

  accept(): FakeConnection {
    const connection = new FakeConnection();
    this.acceptor.accept(KEY, connection);
    return connection;
  }
}

interface Given {
  readonly protocol?: ListenerRuntime['listener']['protocol'];
  readonly settings?: Partial<ListenerSettings>;
  readonly stream?: StreamDestination;
  readonly tls?: readonly TlsServer[];
}

function runtimeOf({ protocol = 'http', settings = {}, stream, tls = [] }: Given): ListenerRuntime {
  const all = { ...DEFAULT_LISTENER_SETTINGS, ...settings };
  return {
    listener: { key: KEY, address: '::', port: 443, transport: 'tcp', protocol, servers: [], settings: all },
    trusted: new TrustedProxies(all.trustedProxies),
    tlsServers: new HostTable(tls.map((one) => [one.server.hostname, one] as const)),
    tlsWithoutName: undefined,
    refusals: new Map(),
    stream,
  };
}

const destination = new StreamDestination({
  type: 'stream',
  backends: [{ upstream: 'db', weight: 1, filters: [] }],
});
const options = {
  context: { setTicketKeys: () => undefined },
  alpn: ['h2'],
  clientCertificate: 'none',
} as const;
const tls = { find: () => options };

function tlsServer(hostname: string, rest: Partial<TlsServer> & { readonly ends?: boolean }): TlsServer {
  const server: Server = {
    hostname,
    listeners: [],
    application: { type: 'http', virtualHosts: [] },
    ...(rest.ends === true ? { tls: { certificates: ['Secret/ns/a'] } } : {}),
  };
  return { server, tls: rest.tls, stream: rest.stream };
}

function clientHello(name: string): Buffer {
  const u16 = (value: number): Buffer => Buffer.of(value >> 8, value & 0xff);
  const vector16 = (...parts: Buffer[]): Buffer => {
    const bytes = Buffer.concat(parts);
    return Buffer.concat([u16(bytes.length), bytes]);
  };
  const serverName = vector16(Buffer.of(0), vector16(Buffer.from(name)));
  const body = Buffer.concat([
    Buffer.of(3, 3),
    Buffer.alloc(32, 7),
    // No session, one cipher suite, no compression.
    Buffer.of(0, 0, 2, 0x13, 1, 1, 0),
    vector16(u16(0), vector16(serverName)),
  ]);
  return Buffer.concat([Buffer.of(22, 3, 1), vector16(Buffer.of(1, 0), vector16(body))]);
}

const hello = clientHello('a.test');

describe('accepted connections', () => {
  const causes = reportedCauses();

  it('of a listener that is gone are closed', () => {
    const fixture = new Fixture(undefined);
    expect(fixture.accept().destroyed).to.equal(true);
    expect(fixture.received).to.deep.equal([]);
    expect(causes).to.deep.equal(['listener-removed']);
  });

  it('are refused above the limit only', () => {
    const fixture = new Fixture(runtimeOf({ settings: { connectionsLimit: 2 } }));
    fixture.active = 1; // of another worker
    expect(fixture.accept().destroyed).to.equal(false);
    expect(fixture.accept().destroyed).to.equal(true);
    expect(fixture.received).to.deep.equal(['http1', 'refused']);
    expect(causes).to.deep.equal(['connections-limit']);
    expect(fixture.active, 'those that go on').to.equal(2);
  });

  it('count while they greet', () => {
    const fixture = new Fixture(runtimeOf({ protocol: 'tls', settings: { connectionsLimit: 1 } }));
    fixture.accept();
    expect(fixture.accept().destroyed).to.equal(true);
    expect(fixture.received).to.deep.equal(['refused']);
  });

  it('report the port that the client connected to, which may not be the bound one', () => {
    const runtime = runtimeOf({});
    const ports = [runtime, { ...runtime, listener: { ...runtime.listener, publicPort: 80 } }].map(
      (given) => {
        const fixture = new Fixture(given);
        fixture.accept();
        return fixture.context?.publicPort;
      },
    );
    expect(ports).to.deep.equal([443, 80]);
  });

  it('of a tcp listener are relayed', () => {
    const fixture = new Fixture(runtimeOf({ protocol: 'tcp', stream: destination }));
    fixture.accept();
    expect(fixture.received).to.deep.equal([`relay ${KEY} db 0`]);
  });

  describe('with a PROXY header', () => {
    const settings = {
      proxyProtocol: true,
      proxyProtocolHeaders: 'peer' as const,
      trustedProxies: ['192.0.2.1/32'],
    };

    for (const [title, text, remote] of [
      ['that names the client', 'PROXY TCP4 198.51.100.7 198.51.100.8 7 80\r\n', '198.51.100.7:7'],
      ['that names nobody', 'PROXY UNKNOWN\r\n', '192.0.2.1:1111'],
    ] as const) {
      it(title, () => {
        const fixture = new Fixture(runtimeOf({ settings }));
        fixture.accept().gives(Buffer.from(`${text}GET`));
        expect(fixture.received).to.deep.equal(['http1 GET']);
        expect(`${fixture.context?.remoteAddress}:${fixture.context?.remotePort}`).to.equal(remote);
        // Whether a proxy is trusted is a matter of who sent the bytes.
        expect(fixture.context?.trusted).to.equal(true);
      });
    }

    it('from a dual-stack socket has two IPv4 addresses', () => {
      const fixture = new Fixture(runtimeOf({ protocol: 'tcp', settings, stream: destination }));
      fixture.accept().gives(Buffer.from('PROXY TCP6 ::ffff:198.51.100.7 ::ffff:c633:6408 7 80\r\n'));
      expect(fixture.ends).to.eql({
        source: { address: '198.51.100.7', port: 7 },
        destination: { address: '198.51.100.8', port: 80 },
      });
    });

    it('of an untrusted sender is ignored and reported', () => {
      const strict = {
        ...settings,
        proxyProtocolHeaders: 'source',
        trustedProxies: ['198.51.100.7/32'],
      } as const;
      const fixture = new Fixture(runtimeOf({ settings: strict }));
      const connection = fixture.accept();
      connection.gives(Buffer.from('PROXY TCP4 198.51.100.7 198.51.100.8 7 443\r\nGET'));
      expect(fixture.received).to.deep.equal(['http1 GET']);
      expect(fixture.context).to.include({
        remoteAddress: connection.remoteAddress,
        trusted: false,
        isTlsOffloaded: false,
      });
      expect(causes).to.deep.equal(['proxy-header-untrusted']);
    });

    it('that is none: refused', () => {
      const fixture = new Fixture(runtimeOf({ settings }));
      const connection = fixture.accept();
      connection.gives(Buffer.from('GET / HTTP/1.1\r\n'));
      expect(connection.destroyed).to.equal(true);
      expect(fixture.received).to.deep.equal(['refused']);
      expect(fixture.active).to.equal(0);
      expect(causes).to.deep.equal(['proxy-header-invalid']);
    });

    it('that does not come: refused', () => {
      const fixture = new Fixture(runtimeOf({ settings }));
      const connection = fixture.accept();
      fixture.nowMs = 10_100;
      fixture.wheel.advance();
      expect(connection.destroyed).to.equal(true);
      expect(causes).to.deep.equal(['proxy-header-timeout']);
    });

    it('before a ClientHello', () => {
      const fixture = new Fixture(
        runtimeOf({ protocol: 'tls', settings, tls: [tlsServer('a.test', { tls, ends: true })] }),
      );
      const connection = fixture.accept();
      connection.gives(Buffer.concat([Buffer.from('PROXY UNKNOWN\r\n'), hello]));
      expect(connection.secured?.received).to.equal(hello.toString('latin1'));
    });
  });

  describe('of a tls listener', () => {
    const both = [
      tlsServer('a.test', { tls, ends: true }),
      tlsServer('db.test', { tls, stream: destination, ends: true }),
      tlsServer('pass.test', { stream: destination }),
      tlsServer('broken.test', { stream: destination, ends: true }),
    ];

    for (const [alpn, want] of [
      ['h2', 'http2'],
      ['', 'http1'],
    ] as const) {
      it(`are served by ${want} after the handshake`, () => {
        const fixture = new Fixture(runtimeOf({ protocol: 'tls', tls: both }));
        const connection = fixture.accept();
        connection.gives(hello.subarray(0, 20));
        expect(connection.secured).to.equal(undefined);
        connection.gives(hello.subarray(20));
        expect(connection.secured?.options.alpn).to.deep.equal(['h2']);
        connection.gives(Buffer.from('late bytes are not ours'));
        connection.alpn = alpn;
        connection.handler.onSecure();
        expect(fixture.received).to.deep.equal([want]);
        expect(fixture.context).to.include({ secure: true, sniServer: 'a.test' });
      });
    }

    for (const [clientCertificate, readHeaderTimeoutMs, limitMs] of [
      ['none', 1_000, 10_000],
      ['none', 30_000, 30_000],
      ['require', 10_000, 60_000],
      ['request', 90_000, 90_000],
    ] as const) {
      it(`have ${limitMs} ms for the handshake, with certificates "${clientCertificate}" and ${readHeaderTimeoutMs} ms for headers`, () => {
        const server = tlsServer('a.test', {
          ends: true,
          tls: { find: () => ({ ...options, clientCertificate }) },
        });
        const fixture = new Fixture(
          runtimeOf({ protocol: 'tls', tls: [server], settings: { readHeaderTimeoutMs } }),
        );
        const connection = fixture.accept();
        connection.gives(hello);
        fixture.nowMs = limitMs - 100;
        fixture.wheel.advance();
        expect(connection.destroyed).to.equal(false);
        fixture.nowMs = limitMs + 100;
        fixture.wheel.advance();
        expect(connection.destroyed).to.equal(true);
        expect(fixture.received).to.deep.equal(['handshake failed']);
        expect(causes).to.deep.equal(['tls-handshake-timeout']);
      });
    }

    it('have time after the handshake', () => {
      const fixture = new Fixture(runtimeOf({ protocol: 'tls', tls: both }));
      const connection = fixture.accept();
      connection.gives(hello);
      connection.handler.onSecure();
      fixture.nowMs = 20_000;
      fixture.wheel.advance();
      expect(connection.destroyed).to.equal(false);
    });

    it('are relayed after the handshake', () => {
      const fixture = new Fixture(runtimeOf({ protocol: 'tls', tls: both }));
      const connection = fixture.accept();
      connection.gives(clientHello('db.test'));
      connection.handler.onSecure();
      expect(fixture.received).to.deep.equal([`relay ${KEY} db 0`]);
    });

    it('are passed through with their ClientHello', () => {
      const fixture = new Fixture(runtimeOf({ protocol: 'tls', tls: both }));
      const connection = fixture.accept();
      const greeting = clientHello('pass.test');
      connection.gives(greeting);
      expect(fixture.received).to.deep.equal([`relay ${KEY} db ${greeting.length}`]);
      // The relay has its own handler in earnest; a close that still comes here is no failed handshake.
      connection.handler.onClose(undefined);
      expect(fixture.received).to.have.length(1);
    });

    for (const [title, act, cause] of [
      [
        'for no server',
        (one: FakeConnection) => {
          one.gives(clientHello('other.test'));
        },
        'tls-no-listener',
      ],
      [
        'for a server whose certificates cannot be used',
        (one: FakeConnection) => {
          one.gives(clientHello('broken.test'));
        },
        'tls-no-listener',
      ],
      [
        'that speak no TLS',
        (one: FakeConnection) => {
          one.gives(Buffer.from('GET / HTTP/1.1\r\n\r\n'));
        },
        'tls-invalid-hello',
      ],
      [
        'whose ClientHello has no end',
        (one: FakeConnection) => {
          one.gives(endless());
        },
        'tls-invalid-hello',
      ],
      [
        'whose handshake fails',
        (one: FakeConnection) => {
          one.gives(hello);
          one.handler.onClose({ code: 'ERR_SSL_NO_SHARED_CIPHER', message: '' });
          one.destroy();
        },
        'tls-handshake-failed',
      ],
      [
        'that end while greeting',
        (one: FakeConnection) => {
          one.handler.onEnd();
        },
      ],
      [
        'that close while greeting',
        (one: FakeConnection) => {
          one.destroy();
        },
      ],
    ] as const) {
      it(`${title} are closed and counted once`, () => {
        const fixture = new Fixture(runtimeOf({ protocol: 'tls', tls: both }));
        const connection = fixture.accept();
        act(connection);
        expect(connection.destroyed).to.equal(true);
        expect(fixture.received).to.deep.equal(['handshake failed']);
        expect(fixture.active).to.equal(0);
        expect(causes).to.deep.equal(cause ? [cause] : []);
      });
    }

    it('that do not greet in time are closed', () => {
      const fixture = new Fixture(
        runtimeOf({ protocol: 'tls', settings: { readHeaderTimeoutMs: 50 }, tls: both }),
      );
      const connection = fixture.accept();
      fixture.nowMs = 40;
      fixture.wheel.advance();
      expect(connection.destroyed).to.equal(false);
      fixture.nowMs = 80;
      fixture.wheel.advance();
      expect(connection.destroyed).to.equal(true);
      expect(fixture.received).to.deep.equal(['handshake failed']);
    });
  });
});

/** A record that says it goes on, as long as the limit. */
function endless(): Buffer {
  const bytes = Buffer.alloc(CLIENT_HELLO_LIMIT);
  Buffer.of(22, 3, 1, 0x40, 0, 1, 0, 0x3f, 0xfc).copy(bytes);
  return bytes;
}
