import { randomBytes } from 'node:crypto';
import { expect } from 'chai';
import { ClientSessions } from '../../../../../src/engine/transport/tls/client-sessions.js';
import {
  createClientContext,
  secureContextOf,
  SecureContexts,
} from '../../../../../src/engine/transport/tls/secure-contexts.js';
import { TICKET_KEY_BYTES, type KeyPair } from '../../../../../src/engine/transport/tls/server-context.js';
import { selfSigned, TestAuthority } from '../../../../support/certificates.js';

describe('SecureContexts', () => {
  const { certificate: chain, privateKey } = selfSigned(['a.test']);
  const pair: KeyPair = { chain, privateKey };
  const clientCa = new TestAuthority().certificate;

  it('gives the same context for equal options, another for each difference', () => {
    const contexts = new SecureContexts();
    const options = { keyPairs: [pair] };
    const server = contexts.server(options);
    expect(contexts.server({ keyPairs: [{ ...pair }] })).to.equal(server);
    const others = [
      contexts.server({ ...options, clientCa }),
      contexts.client({}),
      contexts.client({ ca: clientCa }),
      contexts.client({ keyPair: pair }),
    ];
    expect(new Set([server, ...others]).size).to.equal(5);
    expect(contexts.client({ ca: clientCa })).to.equal(others[2]);
  });

  it('encrypts tickets of every context with the keys that were given last', () => {
    const contexts = new SecureContexts();
    const keys = randomBytes(TICKET_KEY_BYTES);
    const before = contexts.server({ keyPairs: [pair] });
    contexts.setTicketKeys(keys);
    const after = contexts.server({ keyPairs: [pair], clientCa });
    for (const { context } of [before, after].map(secureContextOf)) {
      const { getTicketKeys } = context as { getTicketKeys: () => Buffer };
      expect(getTicketKeys.call(context).equals(keys)).to.equal(true);
    }
  });

  it('throws what OpenSSL reports for a key that does not belong', () => {
    const contexts = new SecureContexts();
    const other = selfSigned(['a.test']).privateKey;
    expect(() => contexts.server({ keyPairs: [{ chain, privateKey: other }] })).to.throw(
      /key values mismatch/,
    );
    expect(() => contexts.client({ keyPair: { chain: 'no PEM', privateKey } })).to.throw();
  });
});

describe('ClientSessions', () => {
  const peer = { subject: '', subjectAltName: '', raw: Buffer.alloc(0) };
  const sessionOf = (text: string): { session: Buffer; peer: typeof peer } => ({
    session: Buffer.from(text),
    peer,
  });

  it('keeps the newest for each context and key, a bounded number, and forgets on request', () => {
    const sessions = new ClientSessions();
    const context = createClientContext({});
    const other = createClientContext({});
    sessions.put(context, 'a', sessionOf('1'));
    const newest = sessionOf('2');
    sessions.put(context, 'a', newest);
    expect(sessions.get(context, 'a')).to.equal(newest);
    expect(sessions.get(other, 'a')).to.equal(undefined);
    sessions.drop(context, 'a');
    sessions.drop(other, 'a');
    expect(sessions.get(context, 'a')).to.equal(undefined);

    for (let index = 0; index < 1_025; index++) sessions.put(context, String(index), newest);
    expect(sessions.get(context, '0')).to.equal(undefined);
    expect(sessions.get(context, '1')).to.equal(newest);
    expect(sessions.get(context, '1024')).to.equal(newest);
  });
});
