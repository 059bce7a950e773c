import type { CertificatePair } from '../graph/libraries.js';
import type { Certificate } from '../../shared/ir/tls.js';

interface Served {
  readonly certificate: Certificate;
  /** RFC 3339. */
  readonly since: string;
}

/** Remembers the certificates in service: one stays there while its Secret is broken or gone. */
export class ServedCertificates {
  #served: ReadonlyMap<string, Served> = new Map();

  /** `certificates` are all that are served now; `now` is in ms since 1970. */
  update(certificates: readonly Certificate[], now: number): void {
    const since = new Date(now).toISOString().replace(/\.\d+Z$/, 'Z');
    this.#served = new Map(
      certificates.map((certificate) => {
        const known = this.#served.get(certificate.key);
        const isSame = known?.certificate.chain === certificate.chain;
        return [certificate.key, { certificate, since: isSame ? known.since : since }];
      }),
    );
  }

  /** Of a Secret, `namespace/name`. */
  lastGood(secret: string): CertificatePair | undefined {
    const served = this.#served.get(`Secret/${secret}`);
    if (!served) return undefined;
    const { chain, privateKey } = served.certificate;
    return { chain, privateKey: privateKey.reveal(), since: served.since };
  }
}
