import { listDifference } from '../../shared/util/collections/differences.js';
import { timestamp } from '../../shared/util/text/format-text.js';
import type { CertificatePair } from '../graph/libraries.js';
import type { Certificate } from '../../shared/ir/tls.js';

interface Served {
  readonly certificate: Certificate;
  /** RFC 3339. */
  readonly since: string;
}

/** Remembers the certificates in service: one stays there while its Secret is broken or gone. */
export class ServedCertificates {
  readonly #served = new Map<string, Served>();
  #certificates: readonly Certificate[] = [];

  /** `certificates` are all that are served now; `now` is in ms since 1970. */
  update(certificates: readonly Certificate[], now: number): void {
    const since = timestamp(now);
    const { removed, added } = listDifference(this.#certificates, certificates);
    this.#certificates = certificates;
    for (const certificate of added) {
      const known = this.#served.get(certificate.key);
      const isSame = known?.certificate.chain === certificate.chain;
      this.#served.set(certificate.key, { certificate, since: isSame ? known.since : since });
    }
    for (const gone of removed)
      if (this.#served.get(gone.key)?.certificate === gone) this.#served.delete(gone.key);
  }

  /** Of a Secret, `namespace/name`. */
  lastGood(secret: string): CertificatePair | undefined {
    const served = this.#served.get(`Secret/${secret}`);
    if (!served) return undefined;
    const { chain, privateKey } = served.certificate;
    return { chain, privateKey: privateKey.reveal(), since: served.since };
  }
}
