import { prefixed } from '../../shared/causes/problem-message.js';
import type { Secret } from '../apis/core/secret.js';
import type { Libraries } from '../graph/libraries.js';
import type { ClassNode } from '../graph/nodes/gateway-node.js';
import { readCertificateSecret } from '../graph/references/certificate-secret.js';
import type { CertificateNode } from '../graph/references/certificate-node.js';
import type { DefaultCertificate } from '../ingress/default-certificate.js';
import type { Server } from '../../shared/ir/listener.js';
import { warning, type PlannedEvent } from '../planning/events.js';

/** Serves TLS handshakes that match no listener. Its requests get the same response as an unknown host. */
export interface DefaultServer {
  readonly server: Server;
  readonly certificate: CertificateNode;
}

/** Validates the certificate. The same Secret gives the same server object. */
export class DefaultServers {
  readonly #source: DefaultCertificate | undefined;
  readonly #libraries: Libraries;
  #last: { readonly secret: Secret | undefined; readonly node: CertificateNode } | undefined;
  #server: Server | undefined;

  constructor(source: DefaultCertificate | undefined, libraries: Libraries) {
    this.#source = source;
    this.#libraries = libraries;
  }

  /** Undefined if there is no default certificate, or if it is unusable. */
  of(secrets: ReadonlyMap<string, Secret>): DefaultServer | undefined {
    const certificate = this.certificateIn(secrets);
    if (!certificate?.pair) return undefined;
    this.#server ??= {
      hostname: '',
      listeners: [],
      tls: { certificates: [certificate.key] },
      application: { type: 'http', virtualHosts: [] },
    };
    return { server: this.#server, certificate };
  }

  /** Events are the only report of a problem, because the certificate belongs to no Gateway. */
  events(
    secrets: ReadonlyMap<string, Secret>,
    classes: readonly Pick<ClassNode, 'ref'>[],
  ): readonly PlannedEvent[] {
    const problem = this.certificateIn(secrets)?.problem;
    if (problem === undefined) return [];
    return classes.map(({ ref }) =>
      warning(ref, 'InvalidCertificate', prefixed('The default certificate cannot be used', problem)),
    );
  }

  /** The same object until its Secret changes. It may be unusable. */
  certificateIn(secrets: ReadonlyMap<string, Secret>): CertificateNode | undefined {
    const source = this.#source;
    if (!source) return undefined;
    const secret = 'secret' in source ? secrets.get(source.secret) : undefined;
    if (this.#last && this.#last.secret === secret) return this.#last.node;
    const node =
      'secret' in source
        ? readCertificateSecret(source.secret, secret, this.#libraries)
        : inspectFile(source, this.#libraries);
    this.#last = { secret, node };
    return node;
  }
}

function inspectFile(
  { file, chain, privateKey }: Extract<DefaultCertificate, { file: string }>,
  libraries: Libraries,
): CertificateNode {
  const key = `File/${file}`;
  const check = libraries.checkCertificate(chain, privateKey.reveal());
  if (!check.ok) return { key, problem: `${file}: ${check.problem}` };
  return { key, pair: { chain: check.chain ?? chain, privateKey, names: check.names } };
}
