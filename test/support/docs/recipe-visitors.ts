/** Alice, Bob and a stranger for each kind of credential, which is also absent, empty, repeated and split. */
import { createHmac, sign } from 'node:crypto';

import { selfSigned } from '../certificates.js';
import { AUTHORITY } from './example-state.js';
import { SIGNING_KEYS, type Visitor } from './recipe-site.js';

export const gets = (result: Visitor['gets'], ...headers: readonly string[]): Visitor => ({
  gets: result,
  headers,
});
export const from = (address: string): string => `x-forwarded-for: ${address}`;
export const basic = (user: string, password = 'wonderland'): string =>
  `authorization: Basic ${btoa(`${user}:${password}`)}`;

/** The sessions of the application itself. */
export const [ALICE, BOB] = ['cookie: sid=alice', 'cookie: sid=bob'];
export const USERS = [gets('alice', ALICE), gets('bob', BOB), gets('nobody')];

export function sessions(name: string, stranger: Visitor['gets']): readonly Visitor[] {
  return [
    gets('alice', `cookie: ${name}=alice`),
    gets('bob', 'cookie: _ga=1; cookie_consent=1', `cookie: ${name}=bob`),
    gets('alice', `cookie: ${name}_0=alice; ${name}_1=rest`),
    gets('bob', `cookie: ${name}=; ${name}_0=bob; ${name}_1=rest`),
    gets('alice', `cookie: ${name}=expired; ${name}=alice`),
    gets(stranger, `cookie: ${name}=expired`),
    gets(stranger, `cookie: ${name}=`),
    gets(stranger),
  ];
}

/** Credentials that only the backend checks. */
export const MEMBERS = [
  ...sessions('sid', 'nobody'),
  gets('alice', basic('alice')),
  gets('bob', basic('bob')),
  gets('nobody', 'authorization: '),
];
export const KEY_HOLDERS = [gets('alice', 'x-api-key: alice'), gets('bob', 'x-api-key: ', 'x-api-key: bob')];

/** @param line a valid header line for the gateway's own login. */
export function malformed(line: string): readonly Visitor[] {
  const empty = line.slice(0, line.indexOf(' ') + 1);
  return [
    gets(401),
    gets(401, empty),
    gets(401, empty, line),
    gets(401, line.slice(0, -8), empty + line.slice(-8)),
  ];
}

export const PASSWORDS = [
  gets('alice', basic('alice'), ALICE),
  gets('bob', basic('bob'), BOB),
  gets(401, basic('alice', '')),
  ...malformed(basic('alice')),
];

export function bearer(claims: object, signer: keyof typeof SIGNING_KEYS = 'login'): string {
  const parts = [{ alg: 'EdDSA' }, { iss: 'https://login.example.com', aud: 'shop', exp: 5e9, ...claims }];
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  const signature = sign(null, Buffer.from(signed), SIGNING_KEYS[signer].privateKey);
  return `authorization: Bearer ${signed}.${signature.toString('base64url')}`;
}

export function tokens(claims: object = {}): readonly Visitor[] {
  return [
    gets('alice', bearer({ ...claims, sub: 'alice' }), ALICE),
    gets('bob', bearer({ ...claims, sub: 'bob' }), BOB),
    gets(401, bearer({ ...claims, aud: 'other' })),
    gets(401, bearer(claims, 'partner')),
    ...malformed(bearer(claims)),
  ];
}

/** Alice and Bob are in 192.0.2.0/24. */
export function office(denial: number): readonly Visitor[] {
  return [
    gets('alice', from('192.0.2.1'), ALICE),
    gets('bob', from('192.0.2.2'), BOB),
    gets(denial),
    gets(denial, from('')),
    gets(denial, from('192.0.2.1, 203.0.113.1')),
    gets(denial, from('192.0.2.1'), from('203.0.113.1')),
    gets(denial, from('203.0.113.1'), 'cf-connecting-ip: 192.0.2.1', 'x-real-ip: 192.0.2.1'),
  ];
}

export function certificates(header: string): readonly Visitor[] {
  return [
    ...['alice', 'bob'].map((name) => ({
      ...gets(name, `${header}: alice`),
      certificate: AUTHORITY.client(name, { dnsNames: [`${name}.users.example.com`] }),
    })),
    { gets: 0, certificate: selfSigned(['alice.users.example.com']) },
    { gets: 0, certificate: { ...selfSigned(['unused.example.com']), certificate: '', privateKey: '' } },
  ];
}

export const URL_KEY = 'key-of-the-test';

/** `SIGNATURE` in the query stands for that of the path and `expires`. */
export function link(query: string, visitor: Visitor, expires = '5000000000'): Visitor {
  const signatureOf = (path: string): string =>
    createHmac('sha256', URL_KEY).update(`${path}\n${expires}`).digest('base64url');
  return {
    ...visitor,
    query: (path) => `?expires=${expires}${query.replace('SIGNATURE', signatureOf(path))}`,
  };
}
