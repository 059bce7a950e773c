import { createSecureContext } from 'node:tls';

/** The parameters that a handshake may negotiate. Default: TLS 1.2 or 1.3 with Node's ciphers. */
export interface TlsParameters {
  /** A cipher list of OpenSSL. */
  readonly ciphers?: string;
  readonly minVersion?: 'TLSv1.2' | 'TLSv1.3';
  readonly maxVersion?: 'TLSv1.2' | 'TLSv1.3';
  /** For servers: prefer the server's cipher order to the client's. Default: true. */
  readonly honorCipherOrder?: boolean;
  /** For servers only. Default: true. */
  readonly resumesSessions?: boolean;
  /** For servers that relay a stream: the ALPN protocols, in order of preference. Default: none. */
  readonly alpn?: readonly string[];
}

/** Whether OpenSSL finds at least one cipher in the list. */
export function isCipherList(ciphers: string): boolean {
  if (!/^[\w!+@=.:-]+$/.test(ciphers)) return false;
  try {
    createSecureContext({ ciphers });
    return true;
  } catch {
    return false;
  }
}
