import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { type SecureContext, TLSSocket } from 'node:tls';
import type {
  HandleBindings,
  HandleOwner,
  TcpHandle,
  TlsHandle,
  TlsOwner,
  WriteRequest,
} from './handle-bindings.js';
import type { ClientSessions } from '../tls/client-sessions.js';
import { toAlpnList } from '../tls/alpn.js';
import { identityRefusal } from '../tls/identity.js';
import { secureContextOf } from '../tls/secure-contexts.js';
import { shownIssuers } from '../tls/shown-issuers.js';
import { NO_CLIENT_CERTIFICATE, toTransportError } from '../transport-faults.js';
import type {
  ClientTlsOptions,
  PeerCertificate,
  ServerTlsOptions,
  TlsSession,
  TransportError,
} from '../transport.js';

/**
 * OpenSSL on a libuv TCP handle, without net.Socket or TLSSocket objects.
 *
 * This is the one place where a TLS connection writes. TLSWrap holds one write at a time and aborts the process when
 * a second one starts before the first completes; so bytes that come meanwhile wait in a queue and leave together.
 * TLSWrap has encrypted (or copied) every byte when `writeBuffer` returns: the caller's buffer is free at once.
 */
export class TlsLayer implements TlsOwner {
  /** Held here because the native object is weak. */
  readonly stream: TlsHandle;
  secured = false;
  alpn = '';
  readonly #bindings: HandleBindings;
  readonly #connection: HandleOwner;
  readonly #isServer: boolean;
  readonly #evaluate: (layer: TlsLayer) => TransportError | undefined;
  readonly #keepSession: ((session: Buffer) => void) | undefined;
  #peer: PeerCertificate | undefined;
  #pendingSession: Buffer | undefined;
  #writing = false;
  #queue: Buffer[] = [];
  /**
   * Two requests alternate, because the completing one is still on the native stack when the next write starts. They
   * are created lazily: many connections write nothing, and most write once.
   */
  #request: WriteRequest | undefined;
  #spare: WriteRequest | undefined;

  private constructor(
    raw: TcpHandle,
    connection: HandleOwner,
    bindings: HandleBindings,
    role: {
      readonly context: SecureContext;
      readonly isServer: boolean;
      readonly evaluate: (layer: TlsLayer) => TransportError | undefined;
      readonly keepSession?: (session: Buffer) => void;
    },
  ) {
    const stream = bindings.wrapTls(raw, nativeContext(role.context), role.isServer, false);
    stream.layer = this;
    stream.connection = connection;
    stream.onhandshakedone = onHandshakeDone;
    stream.onerror = onTlsError;
    this.stream = stream;
    this.#bindings = bindings;
    this.#connection = connection;
    this.#isServer = role.isServer;
    this.#evaluate = role.evaluate;
    this.#keepSession = role.keepSession;
  }

  static server(
    raw: TcpHandle,
    connection: HandleOwner,
    bindings: HandleBindings,
    options: ServerTlsOptions,
  ): TlsLayer {
    const { alpn, clientCertificate } = options;
    const context = secureContextOf(options.context);
    const evaluate = clientCertificate === 'require' ? clientRefusal : accept;
    const layer = new TlsLayer(raw, connection, bindings, { context, isServer: true, evaluate });
    if (clientCertificate !== 'none') layer.stream.setVerifyMode(true, clientCertificate === 'require');
    if (alpn.length > 0) layer.stream.setALPNProtocols(toAlpnList(alpn));
    return layer;
  }

  static client(
    raw: TcpHandle,
    connection: HandleOwner,
    bindings: HandleBindings,
    use: { readonly options: ClientTlsOptions; readonly sessions: ClientSessions },
  ): TlsLayer {
    const { options, sessions } = use;
    const { context, sessionKey } = options;
    const known = sessions.get(context, sessionKey);
    const layer = new TlsLayer(raw, connection, bindings, {
      context,
      isServer: false,
      evaluate: (evaluated) => {
        if (evaluated.stream.isSessionReused()) evaluated.#peer = known?.peer;
        const refusal = serverRefusal(evaluated, options);
        if (refusal !== undefined) sessions.drop(context, sessionKey);
        return refusal;
      },
      keepSession: (session) => {
        const peer = layer.peerCertificate();
        if (peer !== undefined) sessions.put(context, sessionKey, { session, peer });
      },
    });
    const { stream } = layer;
    stream.setVerifyMode(true, true);
    if (known !== undefined) stream.setSession(known.session);
    stream.onnewsession = onNewSession;
    stream.enableSessionCallbacks();
    if (options.alpn.length > 0) stream.setALPNProtocols(toAlpnList(options.alpn));
    if (isIP(options.serverName) === 0) stream.setServername(options.serverName);
    return layer;
  }

  /**
   * Returns 0 if the bytes were accepted, 1 if they are queued and the buffers are held until `drained`, or a negative
   * errno.
   */
  write(bytes: Buffer, more?: Buffer): number {
    if (this.#writing || !this.secured) {
      this.#queue.push(bytes);
      if (more !== undefined) this.#queue.push(more);
      return 1;
    }
    const { stream } = this;
    const request = this.#freeRequest();
    return this.#started(
      more === undefined ? stream.writeBuffer(request, bytes) : stream.writev(request, [bytes, more], true),
    );
  }

  /** Whether everything written has left OpenSSL: only then may the close alert follow. */
  get idle(): boolean {
    return !this.#writing && this.#queue.length === 0;
  }

  peerCertificate(): PeerCertificate | undefined {
    if (this.#peer === undefined) {
      const described = this.stream.getPeerCertificate(this.#isServer) ?? {};
      const { raw } = described;
      if (raw === undefined) return undefined;
      const { subject, subjectAltName = '' } = new X509Certificate(raw);
      const issuers = shownIssuers(described, this.#isServer && !this.stream.verifyError(), () =>
        TLSSocket.prototype.getPeerX509Certificate.call({ _handle: this.stream }),
      );
      this.#peer = { subject, subjectAltName, raw, issuers };
    }
    return this.#peer;
  }

  session(): TlsSession {
    const { stream } = this;
    return {
      protocol: stream.getProtocol(),
      cipher: stream.getCipher().name,
      resumed: stream.isSessionReused(),
    };
  }

  /** Called by OpenSSL in the middle of a read. */
  handshakeDone(): void {
    if (this.secured) return;
    const refusal = this.#evaluate(this);
    if (refusal !== undefined) {
      this.#connection.fail(refusal);
      return;
    }
    this.secured = true;
    const alpn = this.stream.getALPNNegotiatedProtocol();
    this.alpn = alpn === false ? '' : alpn;
    if (this.#pendingSession !== undefined) this.#keepSession?.(this.#pendingSession);
    this.#pendingSession = undefined;
    this.#connection.ready();
    if (!this.#writing) this.#flush();
  }

  /**
   * TLS 1.2 provides the session during the handshake, and TLS 1.3 after it. Only the session of a verified peer is
   * kept.
   */
  newSession(session: Buffer): void {
    if (this.secured) this.#keepSession?.(session);
    else this.#pendingSession = session;
  }

  written(status: number): void {
    if (status < 0) {
      this.#connection.writeFailed(status);
      return;
    }
    this.#writing = false;
    const done = this.#request;
    this.#request = this.#spare;
    this.#spare = done;
    this.#flush();
  }

  #flush(): void {
    const queue = this.#queue;
    if (queue.length > 0) {
      this.#queue = [];
      const status =
        queue.length === 1 && queue[0] !== undefined
          ? this.stream.writeBuffer(this.#freeRequest(), queue[0])
          : this.stream.writev(this.#freeRequest(), queue, true);
      if (this.#started(status) < 0) {
        this.#connection.writeFailed(status);
        return;
      }
    }
    this.#connection.drained();
  }

  #freeRequest(): WriteRequest {
    return (this.#request ??= newRequest(this.#bindings, this));
  }

  #started(status: number): number {
    if (status !== 0) {
      // No write may follow one that failed.
      this.#writing = true;
      return status;
    }
    const { state, lastWriteWasAsync } = this.#bindings;
    this.#writing = state[lastWriteWasAsync] !== 0;
    return 0;
  }
}

function newRequest(bindings: HandleBindings, layer: TlsLayer): WriteRequest {
  const request = new bindings.WriteWrap();
  request.oncomplete = onWritten;
  request.connection = undefined;
  request.layer = layer;
  request.bytes = undefined;
  request.more = undefined;
  return request;
}

function onWritten(this: WriteRequest, status: number): void {
  this.layer?.written(status);
}

function onHandshakeDone(this: TlsHandle): void {
  if (!this.connection.closed) this.layer.handshakeDone();
}

function onTlsError(this: TlsHandle, error: unknown): void {
  this.connection.fail(toTransportError(error));
}

function onNewSession(this: TlsHandle, _id: Buffer, session: Buffer): void {
  if (!this.connection.closed) this.layer.newSession(session);
}

function accept(): undefined {
  return undefined;
}

function clientRefusal(layer: TlsLayer): TransportError | undefined {
  // With a resumed TLS 1.3 session, OpenSSL may report success without any certificate.
  return layer.peerCertificate() === undefined ? NO_CLIENT_CERTIFICATE : chainRefusal(layer);
}

function serverRefusal(layer: TlsLayer, options: ClientTlsOptions): TransportError | undefined {
  if (options.isUnverified) return undefined;
  return chainRefusal(layer) ?? identityRefusal(layer.peerCertificate(), options);
}

function chainRefusal(layer: TlsLayer): TransportError | undefined {
  const verdict = layer.stream.verifyError();
  return verdict === null || verdict === undefined ? undefined : toTransportError(verdict);
}

/** A SecureContext is a thin wrapper around the native object that `wrap` needs. */
function nativeContext(context: SecureContext): unknown {
  return Reflect.get(context, 'context');
}
