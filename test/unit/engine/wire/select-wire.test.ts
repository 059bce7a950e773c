import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { expect } from 'chai';
import { NetWire } from '../../../../src/engine/wire/net/net-wire.js';
import { findBindings } from '../../../../src/engine/wire/handle/handle-bindings.js';
import { selectWire, shareWire, wireFactories } from '../../../../src/engine/wire/select-wire.js';
import { testWire } from '../../../../src/engine/wire/self-test.js';
import type { Connection, ConnectionHandler, ListenOptions, Wire } from '../../../../src/engine/wire/wire.js';
import { messageOf, OperatorError } from '../../../../src/util/errors.js';
import type { Logger } from '../../../../src/telemetry/logger.js';
import { pino } from 'pino';
import { until } from '../../../support/until.js';
import { WIRE_NAMES } from '../../../support/wires.js';

const [FASTEST] = WIRE_NAMES;

interface Line {
  readonly msg: string;
  readonly level: number;
  readonly reason?: string;
}

function recorder(): { readonly logger: Logger; readonly lines: Line[] } {
  const lines: Line[] = [];
  const logger = pino({}, { write: (line: string) => void lines.push(JSON.parse(line) as Line) });
  return { logger, lines };
}

/** A wire that spoils something for the other side. */
class Broken extends NetWire {
  readonly #spoil: (connection: Connection) => Partial<ConnectionHandler>;

  constructor(spoil: (connection: Connection) => Partial<ConnectionHandler>) {
    super(() => undefined);
    this.#spoil = spoil;
  }

  override listen(options: ListenOptions): ReturnType<Wire['listen']> {
    return super.listen({
      ...options,
      accept: (connection) => {
        options.accept(connection);
        Object.assign(connection.handler, this.#spoil(connection));
      },
    });
  }
}

describe('selectWire', () => {
  it('chooses the fastest when it passes its self-test, and says nothing', async () => {
    const { logger, lines } = recorder();
    expect((await selectWire('auto', logger)).name).to.equal(FASTEST);
    expect((await selectWire('handle', logger)).name).to.equal('handle');
    expect(lines).to.deep.equal([]);
  });

  it('chooses net when asked to', async () => {
    const { logger } = recorder();
    expect(await selectWire('net', logger)).to.be.instanceOf(NetWire);
  });

  it('tests once for all threads that share the choice', async () => {
    const { logger } = recorder();
    const choice = new Int32Array(new SharedArrayBuffer(4));
    const wires = await Promise.all([1, 2, 3].map(() => shareWire(choice, 'auto', logger)));
    expect(wires.map(({ name }) => name)).to.deep.equal([FASTEST, FASTEST, FASTEST]);
    // Whoever comes later takes the choice and not the test: the preference is not even looked at.
    expect(await shareWire(choice, 'net', logger)).to.have.property('name', FASTEST);
  });

  it('keeps a thread alive that waits for the choice of another', async () => {
    // The other one tests (1), and has selected the second wire in the end (3).
    const choice = new Int32Array(new SharedArrayBuffer(4)).fill(1);
    const thread = new Worker(new URL('../../../support/share-wire-thread.ts', import.meta.url), {
      workerData: choice,
    });
    const said = Promise.race([once(thread, 'message'), once(thread, 'exit')]);
    await until(() => Atomics.notify(choice, 0) > 0);
    Atomics.store(choice, 0, 3);
    Atomics.notify(choice, 0);
    expect(await said).to.deep.equal(['net']);
  });

  it('passes the net wire, too', async () => {
    expect(await testWire(new NetWire(() => undefined), 2_000)).to.equal(undefined);
  });

  const broken: readonly {
    name: string;
    spoil: (connection: Connection) => Partial<ConnectionHandler>;
    reason: RegExp;
  }[] = [
    {
      name: 'wrong bytes',
      spoil: (connection) => ({
        onRead: (buffer, length) => {
          connection.write(Buffer.alloc(length, buffer[0]));
        },
      }),
      reason: /^TCP echo brought wrong bytes$/,
    },
    {
      name: 'lost bytes',
      spoil: () => ({ onRead: () => undefined }),
      reason: /^TCP echo brought 0 of 1048576 bytes$/,
    },
    {
      name: 'a reset',
      spoil: (connection) => ({
        onRead: () => {
          connection.reset();
        },
      }),
      reason: /^TCP echo failed: (ECONNRESET|EPIPE) /,
    },
    {
      name: 'no end',
      spoil: () => ({ onEnd: () => undefined }),
      reason: /^TCP echo was not done within 200 ms$/,
    },
  ];
  for (const { name, spoil, reason } of broken) {
    it(`finds ${name}`, async () => {
      expect(await testWire(new Broken(spoil), 200)).to.match(reason);
    });
  }

  it('serves with net when handle fails, and says why in one line', async () => {
    const { logger, lines } = recorder();
    const deaf = (): Wire => new Broken(() => ({ onRead: () => undefined }));
    const wire = await selectWire('auto', logger, { ...wireFactories(), epoll: deaf, handle: deaf });
    expect(wire.name).to.equal('net');
    expect(lines.slice(-1).map(({ msg, level, reason }) => ({ msg, level, reason }))).to.deep.equal([
      {
        msg: 'handle wire unusable, serving with the net wire',
        level: 40,
        reason: 'TCP echo brought 0 of 1048576 bytes',
      },
    ]);
  });

  it('serves with handle when the native library of epoll is missing', async () => {
    const { logger, lines } = recorder();
    const epoll = (): Wire => {
      throw new Error('Cannot find module');
    };
    expect((await selectWire('auto', logger, { ...wireFactories(), epoll })).name).to.equal('handle');
    expect(lines.map(({ reason }) => reason)).to.deep.equal(
      FASTEST === 'epoll' ? ['Cannot find module'] : [],
    );
  });

  it('refuses when handle was asked for by name and cannot be made', async () => {
    const { logger } = recorder();
    const error = await selectWire('handle', logger, {
      ...wireFactories(),
      handle: () => {
        findBindings(undefined);
        return new NetWire(() => undefined);
      },
    }).catch((caught: unknown) => caught);
    expect(error).to.be.instanceOf(OperatorError).with.property('code', 'ERR_WIRE_UNAVAILABLE');
    expect(messageOf(error)).to.contain('process.binding is gone');
  });

  it('logs faults', async () => {
    const { logger, lines } = recorder();
    const wire = await selectWire('net', logger);
    const acceptor = await wire.listen({
      address: '127.0.0.1',
      port: 0,
      backlog: 1,
      reusePort: false,
      accept: () => {
        throw new Error('bug');
      },
    });
    const { promise, resolve } = Promise.withResolvers<undefined>();
    const nothing = (): void => undefined;
    const done = (): void => {
      resolve(undefined);
    };
    const client = wire.connect(
      { address: '127.0.0.1', port: acceptor.port, timeoutMs: 1_000 },
      {
        onConnect: nothing,
        onSecure: nothing,
        onRead: nothing,
        onEnd: done,
        onDrain: nothing,
        onClose: done,
      },
    );
    client.readInto(Buffer.alloc(1));
    client.resume();
    await promise;
    client.destroy();
    await acceptor.close();
    expect(lines.map(({ msg }) => msg)).to.deep.equal(['wire fault']);
  });
});

describe('findBindings', () => {
  const prototypeOf = (...names: readonly string[]): unknown => {
    const constructor = function (): void {
      // Only its prototype is looked at.
    };
    for (const name of names) Reflect.set(constructor.prototype as object, name, () => 0);
    return constructor;
  };
  const cases: readonly { name: string; get: unknown; reason: string }[] = [
    { name: 'process.binding', get: undefined, reason: 'process.binding is gone' },
    { name: 'a module', get: () => undefined, reason: "process.binding('tcp_wrap') gives no object" },
    {
      name: 'permission',
      get: () => {
        throw new Error('denied');
      },
      reason: "process.binding('tcp_wrap'): denied",
    },
    { name: 'constants', get: () => ({}), reason: 'constants is missing' },
    { name: 'TCP', get: () => ({ constants: {} }), reason: 'TCP is missing' },
    {
      name: 'methods',
      get: () => ({ constants: {}, TCP: prototypeOf('readStart', 'readStop'), TLSWrap: prototypeOf() }),
      reason: 'lacks useUserBuffer, writeBuffer, writev, shutdown',
    },
  ];
  for (const { name, get, reason } of cases) {
    it(`says that ${name} is missing`, () => {
      expect(() => findBindings(get)).to.throw(reason);
    });
  }
});
