import { createHash, createPrivateKey, type KeyObject } from 'node:crypto';
import { rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import type { Logger } from '../../shared/telemetry/logger.js';
import { messageOf } from '../../shared/util/errors.js';
import { AcmeError } from './acme-error.js';
import { generateKey, type IssuedCertificate, pemOf, toIssuedCertificate } from './issued-certificate.js';
import {
  checkFolder,
  makePrivate,
  namesIn,
  readIfPresent,
  removeLeftovers,
  tryLocked,
  writeAtomically,
} from './private-files.js';

const STORE_VERSION = 'v1';
const MAX_CHALLENGES = 256;

/**
 * The files of one ACME directory, which several processes may share. Methods reject with an `AcmeError`.
 *
 *     v1/<host of the directory>-<hash of its URL>/
 *       account.pem                                the account key
 *       certificates/<hostname>/certificate.pem    the key and the chain, so that both change in one step
 *       certificates/<hostname>/retry-after        the time before which the CA wants no order
 *       certificates/<hostname>/lock               exists during an order
 *       challenges/<token>                         the response, during a validation
 */
export class CertificateStore {
  readonly #storage: string;
  readonly #root: string;
  readonly #folder: string;
  readonly #logger: Pick<Logger, 'warn'>;

  constructor(storage: string, directory: string, logger: Pick<Logger, 'warn'>) {
    const hash = createHash('sha256').update(directory).digest('hex').slice(0, 12);
    this.#storage = storage;
    this.#root = join(storage, STORE_VERSION);
    this.#folder = join(this.#root, `${new URL(directory).hostname.slice(0, 100)}-${hash}`);
    this.#logger = logger;
  }

  /**
   * The best stored certificate of each hostname. After a change of the directory, one of an earlier CA serves until the
   * new CA has issued. It changes no file and never rejects.
   */
  async readAll(nowMs: number): Promise<ReadonlyMap<string, IssuedCertificate>> {
    const others = (await namesIn(this.#root)).map((name) => join(this.#root, name));
    const best = new Map<string, IssuedCertificate>();
    for (const folder of new Set([this.#folder, ...others]))
      for (const hostname of await namesIn(join(folder, 'certificates'))) {
        const known = best.get(hostname);
        if (known && known.notAfter > nowMs) continue;
        const found = await this.#read(certificateFile(folder, hostname))
          .then((pem = '') => toIssuedCertificate(hostname, pem))
          .catch(() => undefined); // `read` reports it if the hostname is in use
        if (found && found.notAfter > (known?.notAfter ?? 0)) best.set(hostname, found);
      }
    return best;
  }

  read(hostname: string): Promise<IssuedCertificate | undefined> {
    return guarded(
      this.#parse(certificateFile(this.#folder, hostname), (pem) => toIssuedCertificate(hostname, pem)),
    );
  }

  write(hostname: string, { privateKey, chain }: IssuedCertificate): Promise<void> {
    return guarded(this.#write(certificateFile(this.#folder, hostname), privateKey.reveal() + chain));
  }

  /** Creates the key if there is none. Processes that do so at the same time get the same key. */
  async accountKey(): Promise<KeyObject> {
    const file = join(this.#folder, 'account.pem');
    const stored = await guarded(this.#parse(file, toAccountKey));
    if (stored) return stored;
    await guarded(this.#write(file, pemOf(generateKey()), 'keep'));
    return guarded(this.#read(file).then((pem = '') => toAccountKey(pem)));
  }

  /** In ms since 1970; 0 if there is none. */
  async readRetryAfter(hostname: string): Promise<number> {
    const text = await guarded(this.#read(this.#fileOf(hostname, 'retry-after')));
    return Date.parse(text?.trim() ?? '') || 0;
  }

  writeRetryAfter(hostname: string, atMs: number): Promise<void> {
    return guarded(this.#write(this.#fileOf(hostname, 'retry-after'), `${new Date(atMs).toISOString()}\n`));
  }

  /** Runs `work` unless another process orders for the hostname. Returns whether it ran. */
  async tryLocked(hostname: string, work: () => Promise<void>): Promise<boolean> {
    for (const folder of [this.#fileOf(hostname, ''), join(this.#folder, 'challenges')])
      await guarded(checkFolder(this.#storage, folder, 'create'));
    return guarded(
      tryLocked(this.#fileOf(hostname, 'lock'), async () => {
        await removeLeftovers(this.#folder);
        await removeLeftovers(this.#fileOf(hostname, ''));
        await removeLeftovers(join(this.#folder, 'challenges'), () => true);
        await work();
      }),
    );
  }

  /** The responses to the challenges of all processes, by token. Never rejects. */
  async readChallenges(): Promise<ReadonlyMap<string, string>> {
    const folder = join(this.#folder, 'challenges');
    const challenges = new Map<string, string>();
    for (const token of (await namesIn(folder)).slice(0, MAX_CHALLENGES)) {
      const response = await this.#read(join(folder, token)).catch(() => undefined);
      if (response?.startsWith(`${token}.`) === true) challenges.set(token, response);
    }
    return challenges;
  }

  writeChallenge(token: string, response: string): Promise<void> {
    return guarded(this.#write(join(this.#folder, 'challenges', token), response));
  }

  removeChallenge(token: string): Promise<void> {
    const folder = join(this.#folder, 'challenges');
    return guarded(
      checkFolder(this.#storage, folder, 'allow').then(() => rm(join(folder, token), { force: true })),
    );
  }

  async #read(file: string): Promise<string | undefined> {
    await checkFolder(this.#storage, dirname(file), 'allow');
    return readIfPresent(file);
  }

  async #write(file: string, text: string, existing?: 'keep'): Promise<void> {
    await checkFolder(this.#storage, dirname(file), 'create');
    await writeAtomically(file, text, existing);
  }

  #fileOf(hostname: string, name: string): string {
    return join(this.#folder, 'certificates', hostname, name);
  }

  /** A corrupt file counts as missing. It is renamed, so that its successor does not overwrite it. */
  async #parse<T>(file: string, parse: (text: string) => T): Promise<T | undefined> {
    const text = await this.#read(file);
    if (text === undefined) return undefined;
    if (await makePrivate(file))
      this.#logger.warn({ file }, 'other users could read an ACME key, mode set to 0600');
    try {
      return parse(text.trim());
    } catch (error) {
      const renamed = `${file}.corrupt-${Date.now()}`;
      await rename(file, renamed);
      this.#logger.warn({ file, renamed, problem: messageOf(error) }, 'corrupt ACME file set aside');
      return undefined;
    }
  }
}

function certificateFile(folder: string, hostname: string): string {
  return join(folder, 'certificates', hostname, 'certificate.pem');
}

function toAccountKey(pem: string): KeyObject {
  const key = createPrivateKey(pem);
  if (key.asymmetricKeyDetails?.namedCurve !== 'prime256v1') throw new Error('it is not a P-256 key');
  return key;
}

function guarded<T>(access: Promise<T>): Promise<T> {
  return access.catch((error: unknown) => {
    if (error instanceof AcmeError) throw error;
    throw new AcmeError('local:storage', `the storage directory cannot be used: ${messageOf(error)}`);
  });
}
