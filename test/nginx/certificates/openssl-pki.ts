/** Creates certificates and revocation lists with the `openssl` command. Each has a name, by which others refer to it. */
import { execFileSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';

import { TemporaryDirectory } from '../../support/temporary-directory.js';

interface CertificateOptions {
  /** Default: self-signed. */
  readonly by?: string;
  readonly subject?: string;
  /** Lines of an extension file. Without any, OpenSSL before 3.2 writes a version 1 certificate. */
  readonly extensions?: string;
  /** The certificate whose key and subject are used again, as for cross-signing and renewal. */
  readonly like?: string;
  readonly key?: 'rsa:2048' | 'rsa:1024' | 'ed25519';
  /** The start and the end, in days from now. */
  readonly days?: readonly [number, number];
  readonly flags?: readonly string[];
  readonly stringMask?: string;
}

interface ListOptions {
  readonly revoked?: readonly string[];
  /** Default: `keyCompromise`. */
  readonly reason?: string;
  readonly days?: readonly [number, number];
  readonly extensions?: string;
  readonly flags?: readonly string[];
}

export const directory = new TemporaryDirectory();
const subjects = new Map<string, string>();

export function openssl(...words: readonly string[]): string {
  return execFileSync('openssl', words, { cwd: directory.at('.'), encoding: 'utf8', stdio: 'pipe' });
}

export const certificates = (...names: readonly string[]): string =>
  names.map((name) => readFileSync(directory.at(`${name}.crt`), 'utf8')).join('');

export const keyOf = (name: string): string => readFileSync(directory.at(`${name}.key`), 'utf8');

/** Returns the name. */
export function issue(name: string, options: CertificateOptions = {}): string {
  const { by, like, key, extensions, days, flags = [], stringMask = 'utf8only' } = options;
  const subject = options.subject ?? subjects.get(like ?? '') ?? `/CN=${name}`;
  subjects.set(name, subject);
  directory.write(`${name}.key`, like === undefined ? newKey(key) : keyOf(like));
  const config = directory.write(
    'req.cnf',
    `[req]\ndistinguished_name=dn\nstring_mask=${stringMask}\n[dn]\n`,
  );
  const naming = ['-config', config, '-utf8', '-multivalue-rdn', '-subj', subject];
  openssl('req', '-new', '-key', `${name}.key`, ...naming, '-out', 'request.csr');
  const extensionFile = extensions === undefined ? [] : ['-extfile', directory.write('ext.cnf', extensions)];
  const common = ['-in', 'request.csr', '-out', `${name}.crt`, ...extensionFile, ...flags];
  if (days) {
    const dates = ['-startdate', dateOf(days[0]), '-enddate', dateOf(days[1])];
    const signer = by === undefined ? ['-selfsign', '-keyfile', `${name}.key`] : signerOf(by);
    openssl(
      'ca',
      '-config',
      newDatabase(),
      '-batch',
      '-notext',
      '-preserveDN',
      ...signer,
      ...dates,
      ...common,
    );
  } else if (by === undefined) openssl('x509', '-req', '-signkey', `${name}.key`, ...common);
  else openssl('x509', '-req', '-CA', `${by}.crt`, '-CAkey', `${by}.key`, '-CAcreateserial', ...common);
  return name;
}

/** Returns the list in PEM. */
export function crl(
  by: string,
  { revoked = [], reason = 'keyCompromise', days = [-1, 7], extensions, flags = [] }: ListOptions = {},
): string {
  const authority = ['ca', '-config', newDatabase(extensions), ...signerOf(by)];
  for (const name of revoked) openssl(...authority, '-revoke', `${name}.crt`, '-crl_reason', reason);
  const dates = ['-crl_lastupdate', dateOf(days[0]), '-crl_nextupdate', dateOf(days[1])];
  return openssl(...authority, '-gencrl', ...dates, ...flags);
}

function newKey(type: CertificateOptions['key']): string {
  const { privateKey } =
    type === undefined
      ? generateKeyPairSync('ec', { namedCurve: 'P-256' })
      : type === 'ed25519'
        ? generateKeyPairSync(type)
        : generateKeyPairSync('rsa', { modulusLength: Number(type.slice('rsa:'.length)) });
  return privateKey.export({ type: 'pkcs8', format: 'pem' });
}

function signerOf(name: string): readonly string[] {
  return ['-cert', `${name}.crt`, '-keyfile', `${name}.key`];
}

function newDatabase(listExtensions?: string): string {
  directory.write('index', '');
  const settings = 'database=index\nnew_certs_dir=.\nrand_serial=yes\ndefault_md=default\npolicy=any';
  const extensions = listExtensions === undefined ? '' : `crl_extensions=list\n[list]\n${listExtensions}`;
  return directory.write(
    'ca.cnf',
    `[ca]\ndefault_ca=x\n[x]\n${settings}\n${extensions}\n[any]\nCN=optional\n`,
  );
}

function dateOf(days: number): string {
  return new Date(Date.now() + days * 86_400_000).toISOString().replaceAll(/[-:T]|\.\d+/g, '');
}
