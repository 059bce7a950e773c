import { createServer, type Server } from 'node:net';
import { setTimeout } from 'node:timers/promises';

import { expect } from 'chai';

import { HostDialer } from '../../../src/engine/transport/host-dialer.js';
import { NO_HANDLER } from '../../../src/engine/transport/transport-faults.js';
import type { ConnectOptions, Transport, TransportError } from '../../../src/engine/transport/transport.js';
import { NameResolver } from '../../../src/shared/formats/network/name-resolver.js';
import { TRANSPORTS } from '../../support/engine/http1-fixture.js';
import { silentPort } from '../../support/silent-port.js';
import { once, until } from '../../support/until.js';
import { describeWithLoopbackRange } from '../../support/loopback.js';

for (const { name, make } of TRANSPORTS)
  describeWithLoopbackRange(`connections to a host name over the ${name} transport`, function () {
    this.timeout(30_000);
    const servers: Server[] = [];
    const opened: { destroy(): void }[] = [];
    const fail = (fault: unknown): never => expect.fail(JSON.stringify(fault));
    let transport: Transport;
    let dialer: HostDialer;
    let records: readonly string[] | Error | Promise<string[]>;
    let tried: string[];

    before(() => {
      transport = make(fail);
    });

    beforeEach(() => {
      tried = [];
      const resolve = () => (records instanceof Error ? Promise.reject(records) : Promise.resolve(records));
      dialer = new HostDialer(new NameResolver(resolve));
    });

    afterEach(() => {
      Reflect.deleteProperty(performance, 'now');
      for (const connection of opened.splice(0)) connection.destroy();
      for (const server of servers.splice(0)) server.close();
    });

    function pass(ms: number): void {
      const now = performance.now.bind(performance);
      performance.now = () => now() + ms;
    }

    async function echoOn(address: string, port = 0): Promise<number> {
      const server = createServer((socket) => socket.on('error', () => undefined).pipe(socket));
      servers.push(server);
      await once(server.listen(port, address), 'listening');
      const bound = server.address();
      return typeof bound === 'object' ? (bound?.port ?? 0) : 0;
    }

    /** Writes before the connection is open, and resolves when that is echoed or the connection has failed. */
    async function dial(port: number, options: Partial<ConnectOptions> = {}) {
      const seen = {
        text: '',
        drains: 0,
        isStale: false,
        isClosed: false,
        error: undefined as TransportError | undefined,
      };
      const connect: Transport['connect'] = (target, handler) => {
        tried.push(target.address);
        return transport.connect(target, handler);
      };
      const connection = dialer.dial(
        { connect },
        { address: 'backend.test', port, timeoutMs: 20_000, ...options },
        {
          ...NO_HANDLER,
          onRead: (buffer, length) => (seen.text += buffer.toString('latin1', 0, length)),
          onDrain: () => seen.drains++,
          onAddressGone: () => (seen.isStale = true),
          onClose: (error) => Object.assign(seen, { error, isClosed: true }),
        },
        fail,
      )!;
      opened.push(connection);
      connection.readInto(Buffer.alloc(64));
      connection.resume();
      connection.write(Buffer.from('hel'), Buffer.from('lo'));
      await until(() => seen.text === 'hello' || seen.error !== undefined);
      return { seen, address: connection.remoteAddress };
    }

    it('tries every address, and the failed ones last from then on', async () => {
      const port = await echoOn('127.0.0.6');
      records = ['127.0.0.2', '127.0.0.3', '127.0.0.4', '127.0.0.5', '127.0.0.6'];
      expect((await dial(port)).seen).to.include({ text: 'hello', drains: 1 });
      expect(tried.splice(0)).to.deep.equal(records);
      await dial(port);
      expect(tried[0]).to.equal('127.0.0.6');
    });

    it('spreads new connections over the IPv4 addresses of a name', async () => {
      const port = await echoOn('127.0.0.2');
      await echoOn('127.0.0.3', port);
      records = ['127.0.0.2', '127.0.0.3', '::1'];
      const addresses = [];
      for (let count = 0; count < 4; count++) addresses.push((await dial(port)).address);
      expect(addresses).to.deep.equal(['127.0.0.2', '127.0.0.3', '127.0.0.2', '127.0.0.3']);
    });

    it('starts a refresh with a new connection, so it leaves an old host that still accepts', async () => {
      const port = await echoOn('127.0.0.2');
      await echoOn('127.0.0.3', port);
      records = ['127.0.0.2'];
      // Only new connections may cause the lookup.
      dialer.refresh = () => Promise.resolve();
      const { seen } = await dial(port);
      records = ['127.0.0.3'];
      await until(async () => (await dial(port)).address === '127.0.0.3', 200);
      expect(seen.isStale, 'open connections wait for the periodic refresh').to.equal(false);
    });

    it('does not wait for an address that never responds', async () => {
      const silent = await silentPort();
      try {
        await echoOn('127.0.0.2', silent.port);
        records = ['127.0.0.1', '127.0.0.2'];
        expect((await dial(silent.port)).address).to.equal('127.0.0.2');
      } finally {
        await silent.close();
      }
    });

    it('tries the fallbacks of an IP address', async () => {
      const options = { address: '127.0.0.2', fallbackAddresses: ['127.0.0.3'] };
      expect((await dial(await echoOn('127.0.0.3'), options)).address).to.equal('127.0.0.3');
    });

    it('reports why no address accepts', async () => {
      const port = await echoOn('127.0.0.4');
      records = ['127.0.0.2', '127.0.0.3'];
      expect((await dial(port)).seen.error?.code).to.equal('ECONNREFUSED');
      records = [];
      await dialer.refresh();
      expect((await dial(port)).seen.error?.code).to.equal('ENOTFOUND');
    });

    it('does not wait for silent DNS, even after all connections have closed', async () => {
      const port = await echoOn('127.0.0.2');
      records = ['127.0.0.2'];
      await dialer.resolver.resolve('backend.test');
      const lookup = Promise.withResolvers<string[]>();
      records = lookup.promise;
      opened.push({
        destroy: () => {
          lookup.resolve([]);
        },
      });
      void dialer.refresh();
      expect((await dial(port)).seen.text).to.equal('hello');
      servers[0]?.close();
      expect((await dial(port)).seen.error?.code).to.equal('ECONNREFUSED');
    });

    it('follows a host that has moved since the last refresh, but only to an allowed address', async () => {
      const port = await echoOn('127.0.0.3');
      records = ['127.0.0.3'];
      for (const [allowed, text] of [
        ['127.0.0.2', ''],
        ['127.0.0.0/8', 'hello'],
      ] as const) {
        dialer.resolver.learn('backend.test', { addresses: ['127.0.0.2'] });
        expect((await dial(port, { allowedLocalNetworks: [allowed] })).seen.text).to.equal(text);
      }
    });

    it('waits for a slow lookup if no known address connects', async () => {
      const port = await echoOn('127.0.0.3');
      dialer.resolver.learn('backend.test', { addresses: ['127.0.0.2'] });
      records = setTimeout(400, ['127.0.0.3']);
      expect((await dial(port)).seen.text).to.equal('hello');
    });

    /** Leaves the name with the address 127.0.0.2, whose server still accepts, and no connection. */
    async function useOnce(): Promise<number> {
      const port = await echoOn('127.0.0.2');
      await echoOn('127.0.0.3', port);
      records = ['127.0.0.2'];
      const { seen } = await dial(port);
      opened.pop()?.destroy();
      await until(() => seen.isClosed);
      return port;
    }

    for (const [history, fails, pauses] of [
      ['an hour without connections', false, [3_590_000, 11_000]],
      ['a minute of failing lookups', true, [10_000, 45_000, 10_000]],
    ] as const)
      it(`sends nothing to the former address after ${history}, although the lookup is slow`, async () => {
        const port = await useOnce();
        if (fails) records = new Error('SERVFAIL');
        for (const ms of pauses) {
          pass(ms);
          await dialer.refresh();
        }
        records = setTimeout(400, ['127.0.0.3']);
        expect((await dial(port)).address).to.equal('127.0.0.3');
      });

    it('keeps refreshing a name after one failed lookup', async () => {
      const port = await useOnce();
      for (records of [new Error('SERVFAIL'), ['127.0.0.3']]) await dialer.refresh();
      expect((await dial(port)).address).to.equal('127.0.0.3');
    });

    it('leaves half of the time of a request to the outdated addresses if DNS is silent', async () => {
      const port = await useOnce();
      pass(61_000);
      const lookup = Promise.withResolvers<string[]>();
      records = lookup.promise;
      // A connection that waited the usual 2 s would go to the new address.
      void setTimeout(1_000, ['127.0.0.3']).then(lookup.resolve);
      expect((await dial(port, { requestTimeoutMs: 100 })).address).to.equal('127.0.0.2');
      lookup.resolve([]);
    });

    it('refreshes one name at a time, and stops for unused names that fail', async () => {
      const events: string[] = [];
      const resolver = new NameResolver(async () => {
        events.push('query');
        events.push(await setTimeout(5, 'timeout'));
        throw new Error('timeout');
      });
      const dialers = [new HostDialer(resolver), new HostDialer(resolver)];
      for (const [index, one] of dialers.entries()) {
        dialer = one;
        await dial(1, { address: `silent${index}.test` });
      }
      events.length = 0;
      for (let round = 0; round < 2; round++) {
        await Promise.all(dialers.map((one) => one.refresh()));
        pass(61_000);
      }
      expect(events).to.deep.equal(['query', 'timeout', 'query', 'timeout']);
    });

    it('never dials a local address that the operator has not allowed', async () => {
      const port = await echoOn('127.0.0.3');
      await echoOn('127.0.0.2', port);
      records = ['127.0.0.2', '127.0.0.3'];
      expect((await dial(port, { allowedLocalNetworks: [] })).seen.error?.code).to.equal('EACCES');
      await dial(port, { allowedLocalNetworks: ['127.0.0.3'] });
      expect(tried).to.deep.equal(['127.0.0.3']);
    });

    it('tells an open connection that its address is gone, but not while DNS fails', async () => {
      const port = await echoOn('127.0.0.2');
      records = ['127.0.0.2'];
      const { seen } = await dial(port);
      await dialer.refresh();
      records = new Error('SERVFAIL');
      await dialer.refresh();
      expect([seen.isStale, (await dial(port)).seen.text]).to.deep.equal([false, 'hello']);
      records = ['127.0.0.3'];
      await dialer.refresh();
      expect(seen.isStale).to.equal(true);
    });
  });
