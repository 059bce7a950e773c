import type { Logger } from '../../shared/telemetry/logger.js';
import type { Metrics } from '../../shared/telemetry/metrics.js';
import { backoffMs, doubledMs } from '../../shared/util/async/backoff.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { messageOf } from '../../shared/util/errors.js';
import { AcmeError } from './acme-error.js';
import type { AcmeSettings } from './acme-settings.js';
import { MAX_RETRY_AFTER_MS } from './acme-transport.js';
import type { CertificateAuthority, OrderRequest } from './certificate-authority.js';
import type { CertificateStore } from './certificate-store.js';
import type { IssuedCertificate } from './issued-certificate.js';
import { renewalTime, type RenewalWindow } from './renewal-time.js';

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const MAX_BACKOFF_MS = 6 * HOUR_MS;
/** A retry that does not reach the CA needs no long backoff. */
const STORAGE_RETRY_MS = 10_000;

export interface CertificateServices {
  readonly settings: AcmeSettings;
  readonly store: CertificateStore;
  readonly authority: CertificateAuthority;
  readonly clock: Clock;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  readonly metrics: Pick<Metrics, 'increment'>;
  /** Aborted when the process stops. */
  readonly signal: AbortSignal;
  readonly withChallenge: OrderRequest['withChallenge'];
  /** Puts a certificate into service. */
  readonly serve: (hostname: string, certificate: IssuedCertificate) => void;
  readonly onFailure: (hostname: string) => void;
}

/** Obtains and renews the certificate of one hostname. Times are in ms since 1970. */
export class ManagedCertificate {
  readonly hostname: string;
  readonly #services: CertificateServices;
  /** Of the configured CA. */
  #current: IssuedCertificate | undefined;
  #isUnsaved = false;
  #window: RenewalWindow | undefined;
  #syncAt = 0;
  #checkAt = 0;
  /** No order starts before this time. */
  #orderAt = 0;
  #failures = 0;
  /** The consecutive certificates that were replaced right after their issuance. */
  #earlyRenewals = 0;
  #obtainedAt = -Infinity;
  #orderError: AcmeError | undefined;
  #storageError: AcmeError | undefined;

  constructor(hostname: string, services: CertificateServices) {
    this.hostname = hostname;
    this.#services = services;
  }

  /** 0 while the CA has issued no certificate. */
  get renewAt(): number {
    return this.#current ? renewalTime(this.#current, this.#window) : 0;
  }

  get failure(): { readonly error: AcmeError; readonly retryAt: number } | undefined {
    if (this.#storageError) return { error: this.#storageError, retryAt: this.#syncAt };
    return this.#orderError && { error: this.#orderError, retryAt: this.#orderAt };
  }

  /** When `run` has something to do. */
  dueAt(canOrder: boolean): number {
    if (this.#storageError) return this.#syncAt;
    const orderAt = canOrder ? Math.max(this.renewAt, this.#orderAt) : Infinity;
    return Math.min(this.#syncAt, this.#current ? this.#checkAt : Infinity, orderAt);
  }

  /** Does what is due. Never rejects. */
  async run(canOrder: boolean): Promise<void> {
    const { store, clock, settings, onFailure } = this.#services;
    try {
      await this.#sync();
      if (this.#current && clock.now() >= this.#checkAt) await this.#checkWindow(this.#current);
      // A certificate that cannot be stored would be ordered again after each restart, so the lock comes first.
      if (canOrder && this.#needsOrder()) await store.tryLocked(this.hostname, () => this.#orderIfNeeded());
      this.#storageError = undefined;
    } catch (fault) {
      const isNew = this.#storageError === undefined;
      this.#storageError = toAcmeError(fault);
      this.#syncAt = clock.now() + Math.min(STORAGE_RETRY_MS, settings.retryIntervalMs);
      if (isNew) onFailure(this.hostname);
    }
  }

  #needsOrder(): boolean {
    return this.#services.clock.now() >= Math.max(this.renewAt, this.#orderAt);
  }

  /** Takes over what another process has stored, and stores what is only in memory. */
  async #sync(): Promise<void> {
    const { store, clock, settings } = this.#services;
    this.#syncAt = clock.now() + Math.min(MINUTE_MS, settings.maxCheckIntervalMs);
    const stored = this.#isUnsaved ? undefined : await store.read(this.hostname);
    if (stored && stored.chain !== this.#current?.chain) this.#use(stored);
    if (!stored && this.#current) await store.write(this.hostname, this.#current);
    this.#isUnsaved = false;
    const retryAt = await store.readRetryAfter(this.hostname);
    if (retryAt <= Math.max(this.#orderAt, clock.now()) || retryAt > clock.now() + MAX_RETRY_AFTER_MS) return;
    this.#orderAt = retryAt;
    this.#orderError ??= new AcmeError('rateLimited', 'the CA refused an earlier order with Retry-After');
  }

  #use(certificate: IssuedCertificate): void {
    this.#current = certificate;
    this.#window = undefined;
    this.#checkAt = 0;
    this.#failures = 0;
    this.#orderError = undefined;
    this.#services.serve(this.hostname, certificate);
  }

  /** RFC 9773 section 4.3. After an error, the last window or the share of the lifetime applies. */
  async #checkWindow(certificate: IssuedCertificate): Promise<void> {
    const { authority, clock, settings, logger, signal } = this.#services;
    let delayMs = 6 * HOUR_MS;
    try {
      const info = certificate.notAfter > clock.now() ? await authority.renewalInfo(certificate) : undefined;
      this.#window = info?.window;
      delayMs = info?.retryAfterMs ?? delayMs;
    } catch (fault) {
      const { message: problem, retryAfterMs = HOUR_MS } = toAcmeError(fault);
      delayMs = retryAfterMs;
      if (!signal.aborted)
        logger.warn({ hostname: this.hostname, problem }, 'cannot read ACME renewal information');
    }
    this.#checkAt = clock.now() + Math.min(Math.max(delayMs, MINUTE_MS), settings.maxCheckIntervalMs);
    // The CA may have postponed a renewal that was failing.
    if (this.renewAt > clock.now()) this.#orderError = undefined;
  }

  async #orderIfNeeded(): Promise<void> {
    const { store, authority, withChallenge, signal } = this.#services;
    const { hostname } = this;
    // Another process may have held the lock until now.
    await this.#sync();
    if (!this.#needsOrder()) return;
    const accountKey = await store.accountKey();
    this.#storageError = undefined;
    const outcome = await authority
      .order({ hostname, accountKey, replaces: this.#current, withChallenge })
      .catch(toAcmeError);
    if (!(outcome instanceof AcmeError)) await this.#succeed(outcome);
    else if (!signal.aborted) await this.#fail(outcome);
  }

  async #succeed(certificate: IssuedCertificate): Promise<void> {
    const { store, clock, settings, logger, metrics } = this.#services;
    const { hostname } = this;
    // A CA that declares every certificate due at once must not cause a loop of orders.
    const isEarly = clock.now() - this.#obtainedAt < (certificate.notAfter - certificate.notBefore) / 10;
    this.#earlyRenewals = isEarly ? this.#earlyRenewals + 1 : 0;
    this.#obtainedAt = clock.now();
    this.#orderAt =
      clock.now() + doubledMs(this.#earlyRenewals, settings.retryIntervalMs, this.#maxBackoffMs());
    metrics.increment('acmeOrders', { hostname, result: 'success' });
    this.#isUnsaved = true;
    try {
      await store.write(hostname, certificate);
      this.#isUnsaved = false;
    } finally {
      this.#use(certificate);
      logger.info(
        { hostname, expires: new Date(certificate.notAfter).toISOString() },
        'certificate obtained',
      );
    }
  }

  async #fail(error: AcmeError): Promise<void> {
    const { store, clock, settings, metrics, onFailure } = this.#services;
    const { hostname } = this;
    const limits = { initialMs: settings.retryIntervalMs, maxMs: this.#maxBackoffMs() };
    const { retryAfterMs = 0 } = error;
    const now = clock.now();
    this.#orderAt = now + Math.max(backoffMs(this.#failures++, limits, Math.random), retryAfterMs);
    this.#orderError = error;
    metrics.increment('acmeOrders', { hostname, result: 'failure' });
    onFailure(hostname);
    // Only the CA's own delay survives a restart: an operator who has fixed the cause restarts to retry at once.
    if (retryAfterMs > 0) await store.writeRetryAfter(hostname, now + retryAfterMs);
  }

  /** A short-lived certificate gets several attempts before it expires. */
  #maxBackoffMs(): number {
    const lifetime = this.#current ? this.#current.notAfter - this.#current.notBefore : Infinity;
    return Math.max(this.#services.settings.retryIntervalMs, Math.min(MAX_BACKOFF_MS, lifetime / 30));
  }
}

function toAcmeError(fault: unknown): AcmeError {
  return fault instanceof AcmeError ? fault : new AcmeError('local:protocol', messageOf(fault));
}
