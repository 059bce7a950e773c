import { expect } from 'chai';
import { fixtureSuite } from '../../support/engine/fixture-suite.js';
import { ok } from '../../support/engine/raw-origin.js';
import { until } from '../../support/until.js';

const NEXT = 'GET /next HTTP/1.1\r\nHost: a\r\n\r\n';
const CHUNKED = 'POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n';

fixtureSuite('irregular HTTP/1.1 messages', ({ responding, start, startFixture }) => {
  for (const [title, request, forwarded] of [
    ['LF', 'GET /a HTTP/1.1\nHost: a\nX: y\n\n', /^GET \/a HTTP\/1\.1\r\nHost: a\r\nX: y\r\n/],
    ['two spaces', 'GET  /a  HTTP/1.1\r\nHost: a\r\n\r\n', /^GET \/a HTTP\/1\.1\r\n/],
    ['a space after a chunk size', `${CHUNKED}1 \r\na\r\n0\r\n\r\n`, /\r\n\r\n1\r\na\r\n0\r\n\r\n$/],
  ] as const) {
    it(`a request with ${title} is forwarded in regular form, and ends its connection`, async () => {
      const fixture = await startFixture();
      const origin = await responding(() => ok('fine'));
      fixture.route('/', [origin.port]);
      const client = await fixture.client();
      const response = await client.send(request + NEXT).response();
      expect([response.body, response.field('connection')]).to.deep.equal(['fine', 'close']);
      await client.closed();
      expect([client.text, client.error, origin.requests]).to.deep.equal(['', undefined, 1]);
      expect(origin.received).to.match(forwarded);
      client.destroy();
    });
  }

  it('an irregular chunk ends the connection also after the response has begun', async () => {
    const fixture = await startFixture();
    const origin = await responding(() => 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\no');
    fixture.route('/', [origin.port]);
    const client = await fixture.client();
    await client.send(`${CHUNKED}1\r\na\r\n`).until(() => client.text.endsWith('o'));
    client.send(`0 \r\n\r\n${NEXT}`);
    await until(() => origin.received.endsWith('0\r\n\r\n'));
    origin.connections[0]!.send('k');
    expect((await client.response()).body).to.equal('ok');
    await client.closed();
    expect([client.text, origin.requests]).to.deep.equal(['', 1]);
    client.destroy();
  });

  it('a path is escaped, a query and a cookie are kept, and the connection stays open', async () => {
    const fixture = await startFixture();
    const origin = await responding(() => ok('fine'));
    fixture.route('/', [origin.port]);
    const client = await fixture.client();
    await client.get('/a\\\xc3\xbc?b\\\xc3\xbc', 'a', 'Cookie: c=\x01\r\n');
    expect(origin.received).to.contain(
      'GET /a%5C%C3%BC?b\\\xc3\xbc HTTP/1.1\r\nHost: a\r\nCookie: c=\x01\r\n',
    );
    expect((await client.get('/next')).body).to.equal('fine');
    client.destroy();
  });

  const chunks = 'Transfer-Encoding: chunked\r\n\r\n';
  for (const [title, text] of [
    ['LF', 'HTTP/1.1 200 OK\nContent-Length: 2\nX: y\n\nok'],
    ['an interim response with LF', `HTTP/1.1 100 Continue\n\n${ok('ok')}`],
    ['two equal lengths', ok('ok', 'Content-Length: 2\r\n')],
    ['a length and chunks', `HTTP/1.1 200 OK\r\nContent-Length: 9\r\n${chunks}2\r\nok\r\n0\r\n\r\n`],
    ['LF in its chunks', `HTTP/1.1 200 OK\r\n${chunks}2\nok\n0\n\n`],
  ] as const) {
    it(`a response with ${title} is forwarded in regular form, and ends the backend's connection`, async () => {
      const fixture = await startFixture();
      const origin = await start((connection) => {
        connection.onRequest(() => {
          connection.send(text);
        });
      });
      fixture.route('/', [origin.port]);
      const client = await fixture.client();
      for (const connections of [1, 2]) {
        const response = await client.get('/');
        expect([response.body, response.fields('content-length')]).to.deep.equal(['ok', ['2']]);
        expect(response.head).not.to.match(/[^\r]\n|transfer-encoding/i);
        expect(origin.connections.length).to.equal(connections);
      }
      client.destroy();
    });
  }
});
