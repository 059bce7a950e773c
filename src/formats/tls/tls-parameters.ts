import { createSecureContext } from 'node:tls';

/** What a handshake may agree on. Absent: TLS 1.2 or 1.3 with the ciphers of Node. */
export interface TlsParameters {
  /** A cipher list of OpenSSL. */
  readonly ciphers?: string;
  readonly minVersion?: 'TLSv1.2' | 'TLSv1.3';
  readonly maxVersion?: 'TLSv1.2' | 'TLSv1.3';
  /** Of servers: their order of ciphers counts, not the client's. True when absent. */
  readonly honorCipherOrder?: boolean;
  /** Of servers. True when absent. */
  readonly resumesSessions?: boolean;
}

/** Whether OpenSSL finds a cipher in it. */
export function isCipherList(ciphers: string): boolean {
  if (!/^[\w!+@=.:-]+$/.test(ciphers)) return false;
  try {
    createSecureContext({ ciphers });
    return true;
  } catch {
    return false;
  }
}
