import { randomBytes } from 'node:crypto';
import { Duplex } from 'node:stream';
import type { ConnectionOptions, TLSSocket } from 'node:tls';
import { expect } from 'chai';
import {
  TICKET_KEY_BYTES,
  type ServerContextOptions,
} from '../../src/engine/transport/tls/server-context.js';
import type {
  FaultReport,
  ServerTlsOptions,
  TlsSession,
  Transport,
} from '../../src/engine/transport/transport.js';
import type { TlsParameters } from '../../src/shared/formats/tls/tls-parameters.js';
import { TestAuthority } from './certificates.js';
import { pattern, type Probe } from './transport-probe.js';
import { sending, authority, clientAuthority, pairOf, siteA, TlsBench } from './transport-tls-bench.js';
import { once } from './until.js';

/** What the options of a server's context mean, and what becomes of its records: the same for every transport. */
export function transportTlsContextContract(name: string, create: (report: FaultReport) => Transport): void {
  describe(`Contexts and records of a TLS server over the ${name} transport`, () => {
    let bench: TlsBench;

    beforeEach(() => {
      bench = new TlsBench(create);
    });

    afterEach(async () => {
      await bench.close();
    });

    /** Until the server has its verdict. */
    async function meet(
      site: ServerContextOptions,
      offer: ConnectionOptions = {},
      options: Partial<ServerTlsOptions> = {},
    ): Promise<{ client: TLSSocket; server: Probe }> {
      const { acceptor, next } = await bench.secureServer(options, undefined, () => site);
      const client = bench.nodeClient(acceptor.port, offer);
      const server = await next();
      await server.until(() => server.secured || server.closes > 0, 'a verdict');
      return { client, server };
    }

    /** A client whose bytes go through `send`. */
    async function through(port: number, send: (bytes: Buffer) => Buffer[]): Promise<TLSSocket> {
      const raw = (await bench.rawClient(port)).setNoDelay();
      const write = async (bytes: Buffer): Promise<void> => {
        for (const part of send(bytes)) {
          raw.write(part);
          await new Promise((resolve) => setImmediate(resolve));
        }
      };
      const socket = new Duplex({
        read: () => undefined,
        write: (bytes: Buffer, _encoding, done) =>
          void write(bytes).then(() => {
            done();
          }),
      });
      raw.on('data', (bytes) => socket.push(bytes));
      return bench.nodeClient(0, { socket });
    }

    const [AES128, AES256] = ['ECDHE-ECDSA-AES128-GCM-SHA256', 'ECDHE-ECDSA-AES256-GCM-SHA384'];
    const CHACHA = 'TLS_CHACHA20_POLY1305_SHA256';
    const old = { maxVersion: 'TLSv1.2', ciphers: `${AES256}:${AES128}` } as const;
    const agreements: readonly [string, TlsParameters, ConnectionOptions, string | undefined][] = [
      ['its own first cipher', {}, old, AES128],
      ["the client's first cipher", { honorCipherOrder: false }, old, AES256],
      ['the one cipher that it has', { ciphers: AES256 }, { maxVersion: 'TLSv1.2' }, AES256],
      ['TLS 1.3 beside a list of older ciphers', { ciphers: AES128 }, {}, 'TLS_AES_256_GCM_SHA384'],
      ['the one suite of TLS 1.3 that it has', { ciphers: `${CHACHA}:${AES128}` }, {}, CHACHA],
      ['no TLS 1.2 with suites of TLS 1.3 alone', { ciphers: CHACHA }, old, undefined],
      ['no version above its highest', { maxVersion: 'TLSv1.2' }, {}, AES128],
      ['no version below its lowest', { minVersion: 'TLSv1.3' }, old, undefined],
    ];
    for (const [what, parameters, offer, cipher] of agreements) {
      it(`agrees on ${what}`, async () => {
        const { server } = await meet({ ...siteA, parameters }, offer);
        expect(server.connection.tlsSession()?.cipher).to.equal(cipher);
      });
    }

    const intermediate = new TestAuthority('Intermediate', {}, authority);
    const leaf = intermediate.server(['a.test']);
    for (const copies of [1, 170]) {
      it(`sends the ${copies} certificates behind its own`, async () => {
        const chain = leaf.certificate + intermediate.certificate.repeat(copies);
        const { client, server } = await meet({ ...siteA, keyPairs: [{ ...pairOf(leaf), chain }] });
        expect([server.secured, client.authorized]).to.deep.equal([true, true]);
      });
    }

    it('shows the certificate whose key the client can verify', async () => {
      const rsa = authority.server(['a.test'], { keyType: 'rsa' });
      const site = { ...siteA, keyPairs: [...siteA.keyPairs, pairOf(rsa)] };
      const shown = async (sigalgs: string): Promise<unknown> =>
        (await meet(site, { sigalgs })).client.getPeerX509Certificate()?.publicKey.asymmetricKeyType;
      expect([await shown('RSA-PSS+SHA256'), await shown('ECDSA+SHA256')]).to.deep.equal(['rsa', 'ec']);
    });

    it('throws what OpenSSL reports for certificates and keys that are of no use', () => {
      const pair = pairOf(leaf);
      const making = (changed: object) => () =>
        bench.transport.createServerContext({ ...siteA, keyPairs: [{ ...pair, ...changed }] });
      const broken = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
      expect(making({ chain: 'no PEM' })).to.throw(/no start line/);
      expect(making({ chain: pair.chain + broken })).to.throw();
      expect(making({ privateKey: 'no PEM' })).to.throw();
      expect(making({ privateKey: siteA.keyPairs[0]?.privateKey })).to.throw(/key values mismatch/);
    });

    const department = new TestAuthority('Department', {}, clientAuthority);
    const me = department.client('me');
    for (const [clientCertificate, site] of [
      ['request', siteA],
      ['require', sending],
    ] as const) {
      it(`knows the issuer that a client has sent along, on ${clientCertificate}`, async () => {
        const offer = { cert: me.certificate + department.certificate, key: me.privateKey };
        const { server } = await meet(site, offer, { clientCertificate });
        const [issuer] = server.connection.peerCertificate()?.issuers ?? [];
        expect(issuer?.toString('base64')).to.equal(department.certificate.replaceAll(/-.*-|\n/g, ''));
      });
    }

    /** Whether a client that comes again, after `meanwhile`, resumes. */
    async function comeAgain(
      options: Partial<ServerTlsOptions>,
      offer: ConnectionOptions,
      meanwhile = (): Partial<ServerTlsOptions> => options,
    ): Promise<TlsSession | undefined> {
      const { acceptor, next } = await bench.secureServer(options);
      const client = bench.nodeClient(acceptor.port, offer);
      let session: Buffer | undefined;
      client.on('session', (fresh: Buffer) => (session = fresh));
      client.write('any tickets?');
      const server = await next();
      await server.until(() => server.bytesReceived > 0, 'the question');
      server.connection.write(Buffer.from('before this'));
      await once(client, 'data');
      return (await meet(siteA, { ...offer, session }, meanwhile())).server.connection.tlsSession();
    }

    for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
      it(`takes a ticket until its keys change (${maxVersion})`, async () => {
        const context = bench.transport.createServerContext(siteA);
        expect(await comeAgain({ context }, { maxVersion })).to.include({ resumed: true });
        const withOtherKeys = await comeAgain({ context }, { maxVersion }, () => {
          context.setTicketKeys(randomBytes(TICKET_KEY_BYTES));
          return { context };
        });
        expect(withOtherKeys).to.include({ resumed: false });
      });

      it(`takes no ticket of another server of its group, and keeps its keys when another group changes them (${maxVersion})`, async () => {
        const [ours, theirs] = [{}, {}];
        const create = (site: ServerContextOptions, group: object) =>
          bench.transport.createServerContext({ ...site, group });
        const context = create(siteA, ours);
        const renewed = create({ ...siteA, keyPairs: [pairOf(authority.server(['a.test']))] }, ours);
        const atRenewed = await comeAgain({ context }, { maxVersion }, () => ({ context: renewed }));
        expect(atRenewed).to.include({ resumed: false });
        const afterRotation = await comeAgain({ context }, { maxVersion }, () => {
          create(siteA, theirs).setTicketKeys(randomBytes(TICKET_KEY_BYTES));
          return { context };
        });
        expect(afterRotation).to.include({ resumed: true });
      });

      it(`has the keys that it was created with, whatever its group had before (${maxVersion})`, async () => {
        const [group, ticketKeys] = [{}, randomBytes(TICKET_KEY_BYTES)];
        bench.transport.createServerContext({ ...siteA, group });
        const context = bench.transport.createServerContext({ ...siteA, group, ticketKeys });
        const ofOtherWorker = bench.transport.createServerContext({ ...siteA, ticketKeys });
        const session = await comeAgain({ context }, { maxVersion }, () => ({ context: ofOtherWorker }));
        expect(session).to.include({ resumed: true });
      });

      it(`resumes nothing when it should not (${maxVersion})`, async () => {
        const context = bench.transport.createServerContext({
          ...siteA,
          parameters: { resumesSessions: false },
        });
        expect(await comeAgain({ context }, { maxVersion })).to.include({ resumed: false });
      });
    }

    it('refuses to renegotiate', async () => {
      const { client } = await meet(siteA, { maxVersion: 'TLSv1.2' });
      await once(client, 'secureConnect');
      client.renegotiate({}, () => undefined);
      const [error] = (await once(client.resume(), 'error')) as [NodeJS.ErrnoException];
      expect(error.code).to.match(/NO_RENEGOTIATION/);
    });

    it('keeps apart the records of clients that come in bits and by turns, for readers that pause', async () => {
      const { acceptor, next } = await bench.secureServer({}, (probe) => {
        probe.on.secure = () => {
          probe.connection.readInto(Buffer.alloc(333));
        };
        probe.on.read = () => {
          probe.connection.pause();
          setImmediate(() => {
            probe.connection.resume();
          });
        };
      });
      const pairs: { server: Probe; sent: Buffer }[] = [];
      for (let seed = 1; seed <= 8; seed++) {
        const bit = 7 * seed ** 4;
        const client = await through(acceptor.port, (bytes) =>
          Array.from({ length: Math.ceil(bytes.length / bit) }, (_, at) =>
            bytes.subarray(at * bit, (at + 1) * bit),
          ),
        );
        const sent = pattern(Math.min(400 * bit, 100_000), seed);
        client.write(sent);
        pairs.push({ server: await next(), sent });
      }
      for (const { server, sent } of pairs) {
        await server.until(() => server.bytesReceived >= sent.length, 'all bytes');
        expect(server.received.equals(sent)).to.equal(true);
      }
    });

    it('fails over a record that was changed on its way, and serves the next client', async () => {
      const { acceptor, next } = await bench.secureServer();
      let isChanging = false;
      const client = await through(acceptor.port, (bytes) => [
        isChanging ? Buffer.concat([bytes.subarray(0, -16), Buffer.alloc(16), pattern(100)]) : bytes,
      ]);
      const server = await next();
      await server.until(() => server.secured, 'secure');
      isChanging = true;
      client.write('changed');
      expect((await server.untilClosed())?.code).to.match(/^ERR_SSL_DECRYPTION_FAILED/);
      expect(server.text).to.equal('');
      bench.nodeClient(acceptor.port).write('whole');
      const other = await next();
      await other.until(() => other.text === 'whole', 'what the next one says');
    });

    it('keeps the records that wait for one client while it writes to another', async () => {
      const pairs = [await meet(siteA), await meet(siteA)];
      const sent = pairs.map((_, seed) => pattern(12_000_000, seed));
      for (const [index, { server }] of pairs.entries()) {
        server.connection.write(sent[index] ?? Buffer.alloc(0));
        server.connection.end();
      }
      for (const [index, { client }] of pairs.entries())
        expect(Buffer.concat(await client.toArray()).equals(sent[index] ?? Buffer.alloc(0))).to.equal(true);
    });
  });
}
