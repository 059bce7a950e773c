import type { Listener, Server } from '../../../shared/ir/listener.js';
import { type Certificate, type ClientValidation, type ServerTls } from '../../../shared/ir/tls.js';
import { messageOf } from '../../../shared/util/errors.js';
import type { Steps } from '../../../shared/util/async/steps.js';
import { TrustedProxies } from '../../pipeline/exchange/client-address/trusted-proxies.js';
import type { ListenerRuntime, TlsServer } from '../listeners/connection-acceptor.js';
import type { ControlSlot } from '../../pipeline/access/control-slot.js';
import { addressCheckOf } from '../../protocols/l4/address-check.js';
import { StreamDestination } from '../../protocols/l4/stream-destination.js';
import { HostTable } from '../../pipeline/routing/host-table.js';
import { CertificateChoice } from '../../transport/tls/certificate-choice.js';
import type { SecureContexts } from '../../transport/tls/secure-contexts.js';
import type { Transport } from '../../transport/transport.js';

interface Compiled {
  readonly servers: readonly CompiledServer[];
  readonly runtime: ListenerRuntime;
}

interface CompiledServer extends TlsServer {
  readonly certificates: readonly (Certificate | undefined)[];
  /** Why this transport does not serve it. */
  readonly refusal: string | undefined;
}

/** Few enough to create within a few ms, as OpenSSL parses the certificates of each. */
const FEW_SERVERS = 4;

/** A client that offers none of these is refused, and `curl --http1.0` offers only the last. */
const HTTP_ALPN = ['h2', 'http/1.1', 'http/1.0'];

export interface ListenerRuntimeOptions {
  readonly contexts: SecureContexts;
  readonly transport: Transport['name'];
  /** Streams use the same compiled access controls as requests. */
  readonly slotOf: (control: string) => ControlSlot;
  /**
   * Called for servers whose certificates TLS rejects. They fail handshakes and do not affect other servers.
   */
  readonly onFault: (server: string, problem: string) => void;
}

/**
 * Creates the state with which connections are accepted. Only servers that changed (by identity) are rebuilt.
 */
export class ListenerRuntimes {
  readonly #options: ListenerRuntimeOptions;
  readonly #servers = new WeakMap<Server, CompiledServer>();
  #compiled: ReadonlyMap<string, Compiled> = new Map();

  constructor(options: ListenerRuntimeOptions) {
    this.#options = options;
  }

  *compile(
    listeners: ReadonlyMap<string, Listener>,
    certificates: ReadonlyMap<string, Certificate>,
  ): Steps<ReadonlyMap<string, ListenerRuntime>> {
    const compiled = new Map<string, Compiled>();
    for (const [key, listener] of listeners) {
      const servers = yield* this.#compileServers(listener, certificates);
      const before = this.#compiled.get(key);
      const isSame =
        before?.runtime.listener === listener &&
        servers.every((each, index) => each === before.servers[index]);
      compiled.set(key, isSame ? before : { servers, runtime: runtimeOf(listener, servers) });
    }
    this.#compiled = compiled;
    return new Map([...compiled].map(([key, { runtime }]) => [key, runtime]));
  }

  *#compileServers(
    { servers }: Listener,
    all: ReadonlyMap<string, Certificate>,
  ): Steps<readonly CompiledServer[]> {
    const compiled: CompiledServer[] = [];
    let made = 0;
    for (const server of servers) {
      const keys = server.tls?.certificates ?? [];
      let known = this.#servers.get(server);
      if (!known?.certificates.every((each, index) => each === all.get(keys[index] ?? ''))) {
        if (server.tls && ++made % FEW_SERVERS === 0) yield;
        const certificates = keys.map((key) => all.get(key));
        const refusal = refusalOf(server, this.#options.transport);
        known = {
          server,
          certificates,
          refusal,
          tls: refusal === undefined ? this.#tlsOf(server, all) : undefined,
          stream: streamOf(server, this.#options),
        };
        this.#servers.set(server, known);
      }
      compiled.push(known);
    }
    return compiled;
  }

  #tlsOf(
    { tls, listeners, application }: Server,
    certificates: ReadonlyMap<string, Certificate>,
  ): TlsServer['tls'] {
    if (!tls) return undefined;
    const { contexts, onFault } = this.#options;
    const keyPairs = tls.certificates.flatMap((key) => {
      const certificate = certificates.get(key);
      return certificate ? [{ chain: certificate.chain, privateKey: certificate.privateKey.reveal() }] : [];
    });
    const validation = tls.clientValidation;
    try {
      if (keyPairs.length === 0) throw new Error('all of its certificates are missing');
      // A server that accepts every certificate must not verify any.
      const clients = validation?.mode === 'require' ? { clientCa: validation.caBundle } : {};
      const alpn = application.type === 'http' ? HTTP_ALPN : (tls.parameters?.alpn ?? []);
      const clientCertificate = clientCertificateOf(validation?.mode);
      return new CertificateChoice(keyPairs, (suited) => {
        const context = contexts.server({
          keyPairs: suited,
          ...clients,
          parameters: parametersOf(tls, application),
        });
        return { context, alpn, clientCertificate };
      });
    } catch (error) {
      onFault(listeners.join(', '), messageOf(error));
      return undefined;
    }
  }
}

function parametersOf(
  { clientValidation, parameters }: ServerTls,
  { type }: Server['application'],
): ServerTls['parameters'] {
  // A resumed session has no intermediate certificates to check against CRLs.
  if (clientValidation?.mode === 'require' && clientValidation.revocations)
    return { ...parameters, resumesSessions: false };
  // A stream's client may only write. If it closes with an unread ticket, its kernel resets the connection and drops the
  // data that it has not sent yet.
  return type === 'stream' ? { resumesSessions: false, ...parameters } : parameters;
}

/** Only `epoll` calls OpenSSL itself. The other transports use the TLS of Node.js, which cannot turn off TLS 1.3 tickets. */
function refusalOf({ tls, application }: Server, transport: Transport['name']): string | undefined {
  if (transport === 'epoll' || application.type !== 'stream' || !tls) return undefined;
  if (tls.parameters?.maxVersion === 'TLSv1.2' || tls.parameters?.resumesSessions === true) return undefined;
  return (
    `the ${transport} transport always sends TLS 1.3 session tickets, and a client that closes without reading them ` +
    'loses data. Use the epoll transport, or set trickstercache.org/max-version: "1.2" in tls.options'
  );
}

function runtimeOf(listener: Listener, servers: readonly CompiledServer[]): ListenerRuntime {
  const secure = listener.protocol === 'tls' ? servers : [];
  const isBare = listener.protocol === 'tcp' || listener.protocol === 'udp';
  return {
    listener,
    trusted: new TrustedProxies(listener.settings.trustedProxies),
    tlsServers: new HostTable(secure.map((each) => [each.server.hostname, each])),
    tlsWithoutName: secure.find(({ tls, stream }) => tls && !stream),
    refusals: new Map(
      servers.flatMap(({ server, refusal }) =>
        refusal === undefined ? [] : server.listeners.map((name) => [name, refusal] as const),
      ),
    ),
    stream: isBare ? servers[0]?.stream : undefined,
  };
}

function streamOf(
  { application }: Server,
  { slotOf }: ListenerRuntimeOptions,
): StreamDestination | undefined {
  return application.type === 'stream'
    ? new StreamDestination(application, addressCheckOf(application, slotOf))
    : undefined;
}

function clientCertificateOf(mode: ClientValidation['mode'] | undefined): 'none' | 'request' | 'require' {
  if (mode === undefined) return 'none';
  return mode === 'require' ? 'require' : 'request';
}
