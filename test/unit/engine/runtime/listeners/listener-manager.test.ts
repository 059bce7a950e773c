import { expect } from 'chai';
import { ListenerManager } from '../../../../../src/engine/runtime/listeners/listener-manager.js';
import { ListenError } from '../../../../../src/engine/transport/transport-faults.js';
import type {
  Acceptor,
  Connection,
  ListenOptions,
  Transport,
} from '../../../../../src/engine/transport/transport.js';
import { DEFAULT_LISTENER_SETTINGS, type Listener } from '../../../../../src/shared/ir/listener.js';

function listener(transport: 'tcp' | 'udp', port: number): Listener {
  return {
    key: `${transport}/[::]:${port}`,
    address: '::',
    port,
    transport,
    protocol: transport,
    servers: [],
    settings: DEFAULT_LISTENER_SETTINGS,
  };
}

/** Notes what is opened and closed; opening fails with what is in `failure`. */
class Fixture {
  readonly received: string[] = [];
  failure: unknown;
  isDeferred: boolean | undefined;
  /** Addresses that there are none of: as of `::` on a kernel without IPv6. */
  readonly missing = new Set<string>();
  accept: ((connection: Connection) => void) | undefined;
  readonly manager: ListenerManager;

  constructor() {
    const open = (what: string, address: string): Promise<Acceptor> => {
      this.received.push(`open ${what}`);
      if (this.missing.has(address))
        return Promise.reject(new ListenError('EAFNOSUPPORT', 'address family not supported'));
      // eslint-disable-next-line @typescript-eslint/prefer-promise-reject-errors -- what is no Error is a case
      if (this.failure !== undefined) return Promise.reject(this.failure);
      return Promise.resolve({
        address: '::',
        port: 0,
        deferAccept: (isDeferred) => (this.isDeferred = isDeferred),
        close: () => {
          this.received.push(`close ${what}`);
          return Promise.resolve();
        },
      });
    };
    const baseTransport: Partial<Transport> = {
      listen: ({ address, port, accept }: ListenOptions) => {
        this.accept = accept;
        return open(`tcp ${port}`, address);
      },
    };
    this.manager = new ListenerManager({
      // A manager does nothing with its transport but listen.
      transport: baseTransport as Transport,
      reusePort: false,
      accept: (key) => this.received.push(`accept ${key}`),
      openDatagrams: ({ address, port }) => open(`udp ${port}`, address),
    });
  }
}

describe('sockets of listeners', () => {
  const serving = { state: 'serving' };

  it('accept with the first bytes only while clients speak first and nothing counts on silent ones', async () => {
    const fixture = new Fixture();
    for (const [protocol, settings, isDeferred] of [
      ['http', {}, true],
      ['tcp', {}, false],
      ['tls', {}, true],
      ['tls', { connectionsLimit: 5 }, false],
      ['http', { readHeaderTimeoutMs: 0 }, true],
      ['http', { readHeaderTimeoutMs: 2_000 }, false],
    ] as const) {
      await fixture.manager.update([
        { ...listener('tcp', 80), protocol, settings: { ...DEFAULT_LISTENER_SETTINGS, ...settings } },
      ]);
      expect(fixture.isDeferred, JSON.stringify([protocol, settings])).to.equal(isDeferred);
    }
    expect(fixture.received).to.deep.equal(['open tcp 80']);
  });

  it('are opened once, by their transport, and closed when they are gone', async () => {
    const fixture = new Fixture();
    const both = [listener('tcp', 80), listener('udp', 53)];
    expect(await fixture.manager.update(both)).to.deep.equal([
      ['tcp/[::]:80', serving],
      ['udp/[::]:53', serving],
    ]);
    await fixture.manager.update(both);
    expect(fixture.received).to.deep.equal(['open tcp 80', 'open udp 53']);
    // What is gone is closed before anything is opened.
    await fixture.manager.update([listener('tcp', 81), listener('udp', 53)]);
    expect(fixture.received.slice(2)).to.deep.equal(['close tcp 80', 'open tcp 81']);
    await fixture.manager.close();
    expect(fixture.received.slice(4)).to.have.members(['close tcp 81', 'close udp 53']);
  });

  it('are opened for IPv4 where the kernel has no IPv6', async () => {
    const fixture = new Fixture();
    fixture.missing.add('::');
    expect(await fixture.manager.update([listener('tcp', 80), listener('udp', 53)])).to.deep.equal([
      ['tcp/[::]:80', serving],
      ['udp/[::]:53', serving],
    ]);
    fixture.missing.add('0.0.0.0');
    const [[, outcome] = []] = await fixture.manager.update([listener('tcp', 81)]);
    expect(outcome).to.include({ state: 'failed', code: 'EAFNOSUPPORT' });
  });

  it('give their connections with the key of the listener', async () => {
    const fixture = new Fixture();
    await fixture.manager.update([listener('tcp', 80)]);
    fixture.accept?.({} as Connection);
    expect(fixture.received).to.deep.equal(['open tcp 80', 'accept tcp/[::]:80']);
  });

  for (const [title, failure, code, message] of [
    ['a system error', Object.assign(new Error('in use'), { code: 'EADDRINUSE' }), 'EADDRINUSE', 'in use'],
    ['an error without a code', new Error('odd'), 'UNKNOWN', 'odd'],
    ['an error with a number', Object.assign(new Error('odd'), { code: 5 }), 'UNKNOWN', 'odd'],
    ['something else', 'just text', 'UNKNOWN', 'just text'],
  ] as const) {
    it(`that cannot be opened are told, and tried again: ${title}`, async () => {
      const fixture = new Fixture();
      fixture.failure = failure;
      const wanted = [listener('tcp', 80)];
      expect(await fixture.manager.update(wanted)).to.deep.equal([
        ['tcp/[::]:80', { state: 'failed', code, message }],
      ]);
      fixture.failure = undefined;
      expect(await fixture.manager.update(wanted)).to.deep.equal([['tcp/[::]:80', serving]]);
    });
  }
});
