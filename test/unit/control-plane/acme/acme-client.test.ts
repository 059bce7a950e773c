/** Directories that are broken in ways that pebble cannot imitate. `make test-acme` covers a working one. */
import type { ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';

import { expect } from 'chai';

import { AcmeClient } from '../../../../src/control-plane/acme/acme-client.js';
import { AcmeError } from '../../../../src/control-plane/acme/acme-error.js';
import { parseRetryAfter, sendToCa } from '../../../../src/control-plane/acme/acme-transport.js';
import { generateKey } from '../../../../src/control-plane/acme/issued-certificate.js';
import { TestAuthority } from '../../../support/certificates.js';
import { TemporaryDirectory } from '../../../support/temporary-directory.js';
import { once } from '../../../support/until.js';

type Handler = (response: ServerResponse) => unknown;

const json =
  (body: object, status = 200, headers = {}): Handler =>
  (response) =>
    response.writeHead(status, headers).end(JSON.stringify(body));
const problem = (type: string, detail = '') => ({ type: `urn:ietf:params:acme:error:${type}`, detail });

describe('AcmeClient with a broken directory', () => {
  const authority = new TestAuthority();
  const pair = authority.server([], { ipAddresses: ['127.0.0.1'] });
  const signal = new AbortController().signal;
  let handlers: Record<string, Handler> = {};
  let files: TemporaryDirectory;
  const server = createServer({ cert: pair.certificate, key: pair.privateKey }, (request, response) => {
    response.setHeader('replay-nonce', 'nonce');
    request.resume().on('end', () => (handlers[request.url!] ?? json({}, 404))(response));
  });
  const at = (path: string): string => `https://127.0.0.1:${(server.address() as AddressInfo).port}${path}`;

  before(async () => {
    files = new TemporaryDirectory();
    await once(server.listen(0, '127.0.0.1'), 'listening');
  });
  after(() => {
    server.close().closeAllConnections();
    files.remove();
  });

  const authorization = (token: string, status = 'pending'): Handler =>
    json({ status, challenges: [{ type: 'http-01', status: 'processing', token }] });

  let client: AcmeClient;

  function failure(changes: Record<string, Handler>, ca = authority.certificate): Promise<AcmeError> {
    const caFile = files.write('ca.pem', ca);
    client = new AcmeClient({
      settings: { directory: at('/dir'), caFile, retryIntervalMs: 1000, maxCheckIntervalMs: 1000 },
      userAgent: 'test',
      clock: { now: Date.now, sleep: () => Promise.resolve() },
      signal,
    });
    return nextFailure(changes);
  }

  async function nextFailure(changes: Record<string, Handler>): Promise<AcmeError> {
    const order = { status: 'pending', authorizations: [at('/authz')], finalize: at('/finalize') };
    handlers = {
      '/dir': json({ newNonce: at('/nonce'), newAccount: at('/account'), newOrder: at('/new') }),
      '/nonce': json({}),
      '/account': json({}, 200, { location: at('/me') }),
      '/new': json(order, 201, { location: at('/order') }),
      '/authz': authorization('', 'valid'),
      '/order': json({ status: 'ready' }),
      '/finalize': json({ status: 'valid', certificate: at('/certificate') }),
      '/certificate': (response) => response.end(authority.server(['shop.test']).certificate),
      ...changes,
    };
    const request = { hostname: 'shop.test', accountKey: generateKey(), replaces: undefined };
    const error = await client
      .order({ ...request, withChallenge: (_token, _response, validate) => validate() })
      .catch((fault: unknown) => fault);
    expect(error).to.be.instanceOf(AcmeError);
    return error as AcmeError;
  }

  const cases: Record<string, readonly [() => Record<string, Handler>, RegExp]> = {
    'a certificate for another key': [() => ({}), /unusable certificate: it does not match the key/],
    'a web page': [() => ({ '/dir': (response) => response.end('<html>') }), /is not an ACME directory/],
    'a redirect': [() => ({ '/dir': json({}, 302, { location: at('/other') }) }), /status 302/],
    'a huge response': [
      () => ({ '/dir': (response) => response.write(Buffer.alloc(300_000)) }),
      /exceeds 256 KiB/,
    ],
    'a protocol switch': [
      () => ({
        '/dir': (response) => response.writeHead(101, { connection: 'upgrade', upgrade: 'x' }).end(),
      }),
      /failed|status 101/,
    ],
    'a URL of another origin': [
      () => ({
        '/dir': json({ newOrder: at('/new'), newNonce: at('/nonce').replace('127.0.0.1', 'localhost') }),
      }),
      /refers to another origin/,
    ],
    'a URL without HTTPS': [
      () => ({ '/dir': json({ newOrder: at('/new'), newNonce: at('/nonce').replace('https', 'http') }) }),
      /without HTTPS/,
    ],
    'endless nonce errors': [() => ({ '/new': json(problem('badNonce'), 400) }), /badNonce/],
    'an order without URLs': [() => ({ '/new': json({ status: 'pending' }) }), /lacks a required URL/],
    'a token that is a path': [
      () => ({ '/authz': authorization(`../${'a'.repeat(20)}`) }),
      /no valid http-01/,
    ],
    'an endless validation': [() => ({ '/authz': authorization('a'.repeat(43)) }), /stays "pending"/],
    'control characters and a long detail': [
      () => ({ '/new': json(problem('malformed', `a\u001B[2J\nb${'c'.repeat(9000)}`), 400) }),
      /malformed: a \[2J bc{1,400}…$/,
    ],
  };
  for (const [name, [changes, message]] of Object.entries(cases))
    it(`reports ${name}`, async () => {
      expect((await failure(changes())).message).to.match(message);
    });

  it('reports a directory whose HTTPS certificate is not trusted', async () => {
    expect((await failure({}, new TestAuthority('Other').certificate)).type).to.equal('local:untrusted');
  });

  it('passes on Retry-After of a rate limit, of an outage and of a slow order', async () => {
    const headers = { 'retry-after': '7200' };
    for (const changes of [
      { '/new': json(problem('rateLimited'), 429, headers) },
      { '/dir': json({}, 503, headers) },
      { '/finalize': json({ status: 'processing' }, 200, headers) },
    ])
      expect((await failure(changes)).retryAfterMs).to.equal(7_200_000);
  });

  it('continues a finalized order through an outage, and orders again once it is invalid or gone', async () => {
    const refused = { '/new': json(problem('rejectedIdentifier'), 400) };
    const valid = json({ status: 'valid', certificate: at('/certificate') });
    for (const end of [
      json({ status: 'invalid' }),
      json({ status: 'invalid', error: problem('serverInternal') }),
      json(problem('malformed'), 404),
    ]) {
      await failure({ '/finalize': json({}, 503) });
      for (const outage of [
        { '/finalize': json({}, 503) },
        { '/order': json({ type: 'about:blank' }, 502) },
        { '/order': valid, '/finalize': json({}, 403), '/certificate': json({}, 503) },
      ])
        expect((await nextFailure({ ...refused, ...outage })).type).to.equal('serverInternal');
      expect((await nextFailure({ ...refused, '/order': end })).type).to.equal('rejectedIdentifier');
    }
  });

  it('ends a response that never completes', async () => {
    handlers = { '/dir': (response) => response.write('{') };
    const transport = {
      directory: at('/dir'),
      ca: authority.certificate,
      userAgent: 'test',
      signal,
      timeoutMs: 200,
    };
    expect(await sendToCa(transport, 'GET', at('/dir')).catch(String)).to.include('did not respond');
  });

  it('reads Retry-After as seconds or a date, up to a week', () => {
    const values = ['120', 'Thu, 01 Jan 1970 00:01:00 GMT', '9'.repeat(400), 'soon', undefined];
    expect(values.map((value) => parseRetryAfter(value, 0))).to.eql([
      120_000,
      60_000,
      604_800_000,
      undefined,
      undefined,
    ]);
  });
});
