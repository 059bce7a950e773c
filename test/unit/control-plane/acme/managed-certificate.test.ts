import {
  chmodSync,
  existsSync,
  statSync,
  symlinkSync,
  globSync,
  mkdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

import { expect } from 'chai';

import { AcmeError } from '../../../../src/control-plane/acme/acme-error.js';
import type { RenewalInfo } from '../../../../src/control-plane/acme/certificate-authority.js';
import { CertificateManager } from '../../../../src/control-plane/acme/certificate-manager.js';
import { CertificateStore } from '../../../../src/control-plane/acme/certificate-store.js';
import {
  type IssuedCertificate,
  toIssuedCertificate,
} from '../../../../src/control-plane/acme/issued-certificate.js';
import { ManagedCertificate } from '../../../../src/control-plane/acme/managed-certificate.js';
import { systemClock } from '../../../../src/shared/util/async/clock.js';
import { selfSigned } from '../../../support/certificates.js';
import { RecordingLogger } from '../../../support/recording-logger.js';
import { TemporaryDirectory } from '../../../support/temporary-directory.js';
import { until } from '../../../support/until.js';

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];
const HOST = 'shop.test';
const START = Date.UTC(2030, 0, 1);

describe('automatic certificates over time', () => {
  let files: TemporaryDirectory;
  let now: number;
  let lifetime: number;
  let orders: number[];
  let checks: number[];
  let onOrder: () => unknown;
  let info: () => RenewalInfo | undefined;
  let served: IssuedCertificate | undefined;

  beforeEach(() => {
    files = new TemporaryDirectory();
    [now, lifetime, orders, checks, served] = [START, 90 * DAY, [], [], undefined];
    onOrder = info = () => undefined;
  });
  afterEach(() => {
    files.remove();
  });

  const issue = (): IssuedCertificate => {
    const pair = selfSigned([HOST], { notBefore: new Date(now), notAfter: new Date(now + lifetime) });
    return toIssuedCertificate(HOST, pair.privateKey + pair.certificate);
  };
  const services = (directory = 'https://ca.test/dir') => {
    const { logger } = new RecordingLogger();
    return {
      settings: { directory, retryIntervalMs: 2 * MINUTE, maxCheckIntervalMs: DAY },
      store: new CertificateStore(files.at('storage'), directory, logger),
      authority: {
        order: async () => {
          orders.push(now);
          await onOrder();
          return issue();
        },
        renewalInfo: () => Promise.resolve(checks.push(now)).then(info),
      },
      clock: { now: () => now, sleep: () => Promise.resolve() },
      logger,
      metrics: { increment: () => undefined },
      signal: new AbortController().signal,
      withChallenge: () => Promise.resolve(),
      serve: (_hostname: string, certificate: IssuedCertificate) => (served = certificate),
      onFailure: () => undefined,
    };
  };
  const start = (): ManagedCertificate => new ManagedCertificate(HOST, services());
  const runFor = async (managed: ManagedCertificate, ms: number, stepMs: number): Promise<void> => {
    for (const end = now + ms; now <= end; now += stepMs)
      if (managed.dueAt(true) <= now) await managed.run(true);
  };
  const refuse = (retryAfterMs?: number) => () =>
    Promise.reject(new AcmeError('rateLimited', 'no', retryAfterMs));
  const stored = (pattern: string): string[] => globSync(files.at(`storage/v1/**/${pattern}`));

  for (const [days, after] of [
    [90, 60],
    [6, 3],
  ] as const)
    it(`renews a certificate of ${days} days after ${after} without ARI`, async () => {
      lifetime = days * DAY;
      await runFor(start(), lifetime * 0.9, DAY);
      expect(orders).to.eql([START, START + after * DAY]);
    });

  it('renews in the window of the CA, at the same time after a restart', async () => {
    info = () => ({ window: { start: START + 10 * DAY, end: START + 11 * DAY }, retryAfterMs: 3 * HOUR });
    const [first, second] = [start(), start()];
    await runFor(first, 7 * HOUR, HOUR);
    expect(checks).to.eql([1, 4, 7].map((hours) => START + hours * HOUR));
    await second.run(true);
    expect(first.renewAt)
      .to.equal(second.renewAt)
      .and.be.within(START + 10 * DAY, START + 11 * DAY);
    expect(orders).to.have.length(1);
  });

  it('renews before the expiry if the window is after it, or if ARI fails', async () => {
    info = () => ({ window: { start: START + 100 * DAY, end: START + 101 * DAY }, retryAfterMs: undefined });
    const managed = start();
    await runFor(managed, HOUR, HOUR);
    expect(managed.renewAt).to.equal(START + 75 * DAY);
    info = () => {
      throw new AcmeError('local:unreachable', 'down');
    };
    const restarted = start();
    await restarted.run(true);
    expect([restarted.renewAt, restarted.failure]).to.eql([START + 60 * DAY, undefined]);
  });

  it('slows down if every new certificate is due at once', async () => {
    info = () => ({ window: { start: 0, end: 1 }, retryAfterMs: 0 });
    await runFor(start(), HOUR, MINUTE);
    expect(orders.map((at) => (at - START) / MINUTE)).to.eql([0, 2, 6, 14, 30]);
  });

  it('doubles the delay after each failure up to six hours, and keeps the certificate', async () => {
    const managed = start();
    await managed.run(true);
    const first = served;
    [now, onOrder] = [START + 60 * DAY, refuse()];
    for (let failures = 0; failures < 11; failures += 1) {
      await managed.run(true);
      const longest = Math.min(2 * MINUTE * 2 ** failures, 6 * HOUR);
      expect(managed.failure!.retryAt - now).to.be.within(longest / 2, longest);
      now = managed.failure!.retryAt - 1;
      await managed.run(true);
      expect(orders).to.have.length(failures + 2);
      now += 1;
    }
    expect(served).to.equal(first);
  });

  it('honors Retry-After also after a restart, which otherwise retries at once', async () => {
    onOrder = refuse();
    await start().run(true);
    onOrder = refuse(5 * HOUR);
    await runFor(start(), 2 * HOUR, HOUR);
    onOrder = () => undefined;
    const restarted = start();
    await runFor(restarted, 4 * HOUR, HOUR);
    expect(orders).to.eql([START, START, START + 5 * HOUR]);
    expect(restarted.failure).to.equal(undefined);
  });

  it('orders nothing without an HTTP port, or while the storage is unusable', async () => {
    const managed = start();
    await managed.run(false);
    files.write('storage', 'a file in place of the directory');
    await runFor(managed, 3 * MINUTE, MINUTE);
    expect([orders, managed.failure?.error.type]).to.eql([[], 'local:storage']);
    files.remove('storage');
    await managed.run(true);
    expect([orders.length, managed.failure]).to.eql([1, undefined]);
  });

  it('serves a certificate that it could not store, and stores it later without another order', async () => {
    let file = '';
    onOrder = () => {
      file = join(dirname(stored('lock')[0]!), 'certificate.pem');
      mkdirSync(file);
    };
    const managed = start();
    await runFor(managed, 5 * MINUTE, MINUTE);
    expect(managed.failure?.error.type).to.equal('local:storage');
    rmSync(file, { recursive: true });
    await managed.run(true);
    expect(readFileSync(file, 'utf8')).to.include(served!.chain);
    expect([orders.length, managed.failure, stored('.tmp-*')]).to.eql([1, undefined, []]);
  });

  it('sets corrupt files aside, and restores the certificate from memory or with an order', async () => {
    const managed = start();
    await managed.run(true);
    const [file = ''] = stored('certificate.pem');
    const text = readFileSync(file, 'utf8');
    writeFileSync(file, text.slice(0, 400));
    await managed.run(true);
    expect([readFileSync(file, 'utf8'), orders.length]).to.eql([text, 1]);
    for (const path of [file, ...stored('account.pem')]) writeFileSync(path, '');
    await start().run(true);
    expect(orders).to.have.length(2);
    expect(stored('account.pem.corrupt-*')).to.have.length(1);
    expect(stored('certificate.pem.corrupt-*')).to.not.eql([]);
  });

  it('opens version 1 of the storage, also with a BOM and CRLF', async () => {
    const { privateKey, chain } = issue();
    const text = `\uFEFF${privateKey.reveal()}${chain}`.replaceAll('\n', '\r\n');
    files.write('storage/v1/ca.test-3f0f069f145c/certificates/shop.test/certificate.pem', text);
    await start().run(true);
    expect([orders, served?.chain]).to.eql([[], chain]);
  });

  it('leaves the order to the holder of the lock, unless the lock is stale', async () => {
    const [first, second] = [start(), start()];
    let lock = '';
    onOrder = () => {
      lock = stored('lock')[0]!;
      onOrder = () => undefined;
      return second.run(true);
    };
    await first.run(true);
    await second.run(true);
    expect([orders.length, second.renewAt]).to.eql([1, first.renewAt]);
    now = first.renewAt;
    writeFileSync(lock, '');
    utimesSync(lock, 0, 0);
    await second.run(true);
    expect([orders.length, stored('lock')]).to.eql([2, []]);
  });

  it('uses nothing that other users can write, and makes a readable key private', async () => {
    await start().run(true);
    const [account = '', certificate = ''] = [...stored('account.pem'), ...stored('certificate.pem')];
    now += 70 * DAY;
    for (const path of [
      files.at('storage/v1'),
      dirname(account),
      dirname(certificate),
      certificate,
      account,
    ]) {
      const { mode } = statSync(path);
      chmodSync(path, 0o777);
      const managed = start();
      await managed.run(true);
      expect(managed.failure?.error.message).to.include(`other users can write to ${path}`);
      expect((await services().store.readAll(now)).size).to.equal(path === account ? 1 : 0);
      chmodSync(path, mode);
    }
    expect(orders).to.have.length(1);
    chmodSync(account, 0o644);
    await start().run(true);
    expect([orders.length, statSync(account).mode & 0o777]).to.eql([2, 0o600]);
  });

  it('neither cleans nor serves the target of a link in the storage', async () => {
    const { store } = services();
    await store.accountKey();
    const file = files.write('elsewhere/old', 'old.thumbprint');
    utimesSync(file, 0, 0);
    symlinkSync(dirname(file), join(dirname(stored('account.pem')[0]!), 'challenges'));
    const managed = start();
    await managed.run(true);
    expect([managed.failure?.error.type, existsSync(file), orders]).to.eql(['local:storage', true, []]);
    expect((await store.readChallenges()).size).to.equal(0);
  });

  it('gives instances that start together one account key', async () => {
    const keys = await Promise.all([1, 2, 3].map(() => services().store.accountKey()));
    expect(keys.every((key) => key.equals(keys[0]!))).to.equal(true);
  });

  it("responds to another instance's challenge, and explains a missing HTTP port", async () => {
    const stopping = new AbortController();
    let challenges: ReadonlyMap<string, string> = new Map();
    const parts = { ...services(), clock: systemClock, signal: stopping.signal };
    const manager = new CertificateManager({ ...parts, onChallenges: (all) => (challenges = all) });
    try {
      await parts.store.writeChallenge('token', 'token.thumbprint');
      manager.update(new Set([HOST]), { open: [], problems: ['listen EACCES'] });
      expect(manager.states()[0]?.problem?.fix).to.include('CAP_NET_BIND_SERVICE');
      await until(() => challenges.get('token') === 'token.thumbprint');
      await parts.store.removeChallenge('token');
      await until(() => challenges.size === 0);
      expect(orders).to.eql([]);
    } finally {
      stopping.abort();
      await manager.stopped();
    }
  });
});
