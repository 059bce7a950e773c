import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { freePorts } from '../../../test/support/free-ports.js';
import { issueCertificate } from '../../../src/shared/formats/tls/issue-certificate.js';
import { type BenchCertificate, makeCertificate } from '../bench-certificate.js';
import { writeSiteText } from '../site-origin.js';

/** What the contenders of one run share. */
export interface Site {
  readonly directory: string;
  /** The ports of the origin and of Redis. `http`, `secondHttp` and `tls` also serve HTTP/2. */
  readonly ports: Readonly<Record<'http' | 'tls' | 'fastCgi' | 'secondHttp' | 'redis', number>>;
  readonly certificate: BenchCertificate;
  /** The CA of clients, and a client's certificate with its key. */
  readonly clients: { readonly authority: string; readonly pem: string };
  readonly sessionKeyFile: string;
  readonly textFile: string;
  /** The beginning of every body. */
  readonly text: Buffer;
  /** Writes a file of the run, and returns its path. */
  write(name: string, content: string): string;
}

export async function createSite(directory: string): Promise<Site> {
  const [http = 0, tls = 0, fastCgi = 0, secondHttp = 0, redis = 0] = await freePorts(5);
  const validity = { notBefore: new Date(Date.now() - 60_000), notAfter: new Date(Date.now() + 86_400_000) };
  const authority = issueCertificate({ ...validity, commonName: 'Clients', usage: 'authority' });
  const client = issueCertificate({ ...validity, commonName: 'ann', usage: 'client' }, authority);
  const textFile = writeSiteText(directory);
  const write = (name: string, content: string): string => {
    const file = path.join(directory, name);
    writeFileSync(file, content);
    return file;
  };
  return {
    directory,
    ports: { http, tls, fastCgi, secondHttp, redis },
    certificate: makeCertificate(directory),
    clients: { authority: authority.certificate, pem: client.certificate + client.privateKey },
    sessionKeyFile: write('session.key', randomBytes(32).toString('hex')),
    textFile,
    text: readFileSync(textFile),
    write,
  };
}
