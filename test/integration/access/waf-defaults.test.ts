import { request as httpRequest, type IncomingMessage } from 'node:http';
import { once } from 'node:events';
import { buffer } from 'node:stream/consumers';
import { brotliCompressSync, deflateSync, gzipSync } from 'node:zlib';

import { expect } from 'chai';

import { AccessFixture } from '../../support/access/access-fixture.js';
import { ORDINARY_FILE_NAMES, ORDINARY_TEXTS } from '../../support/access/ordinary-texts.js';
import { describeWithModSecurity } from '../../support/modsecurity.js';

const SQL = "1' or '1'='1";
const JSON_TYPE = { 'content-type': 'application/json' };

describeWithModSecurity('the defaults of the web application firewall', () => {
  const fixture = new AccessFixture();

  /** The status. The backend must have received the body unchanged. */
  async function send(
    headers: object,
    body: string | Buffer,
    { host = 'plain', method = 'POST', path = '/' } = {},
  ) {
    const all = { host: `${host}.test`, 'content-length': Buffer.byteLength(body), ...headers };
    const request = httpRequest({
      host: '127.0.0.1',
      port: fixture.httpPort,
      method,
      path,
      headers: all,
      agent: false,
    });
    const [response] = (await once(request.end(body), 'response')) as [IncomingMessage];
    const echo = await buffer(response);
    if (response.statusCode === 200) expect(echo.equals(Buffer.from(body))).to.equal(true);
    return response.statusCode;
  }
  const message = (text: string) => send(JSON_TYPE, JSON.stringify({ text }));
  const part = (head: string, { value = 'words', boundary = '"b-1"', host = 'plain' } = {}) =>
    send(
      { 'content-type': `multipart/form-data; boundary=${boundary}` },
      `--b-1\r\nContent-Disposition: form-data; ${head}\r\n\r\n${value}\r\n--b-1--\r\n`,
      { host },
    );

  before(async () => {
    fixture.service('app', (request, response) => void buffer(request).then((body) => response.end(body)));
    const policies = {
      plain: {},
      listed: { allowedMethods: ['POST'], allowedContentTypes: ['application/json'] },
      partial: { maxBodySize: '1Ki', partialInspection: 'all' },
      extended: { rules: 'SecRuleUpdateTargetById 942100 "REQUEST_HEADERS:X-Note"' },
    };
    for (const [name, waf] of Object.entries(policies)) {
      fixture.route(name);
      fixture.traffic(name, { waf });
    }
    await fixture.start(2, { engine: { workers: 2, waf: { timeout: '50s' } } });
  });

  after(() => fixture.stop());

  it('passes ordinary text in a path, a query, a form and JSON', async () => {
    for (const text of [...Object.values(ORDINARY_TEXTS).flat(), '将初始化表达式添加到未初始化的所有属性']) {
      const form = new URLSearchParams({ text }).toString();
      const path = `/wiki/${encodeURIComponent(text)}?${form}`;
      const type = { 'content-type': 'application/x-www-form-urlencoded' };
      expect([await message(text), await send(type, form, { path })], text).to.deep.equal([200, 200]);
    }
  });

  it('still blocks what the narrowed rules are meant to find, also beside such text', async () => {
    for (const text of [SQL, SQL.replaceAll("'", '＇'), '¼b¾bold¼/b¾'])
      expect(
        await send(JSON_TYPE, JSON.stringify({ a: 'Где мой заказ?', text, z: '我的订单' })),
        text,
      ).to.equal(403);
    expect(await send({ 'x-note': SQL }, '', { host: 'extended' })).to.equal(403);
  });

  it('passes everyday file names, but no script and no second parameter', async () => {
    for (const name of ORDINARY_FILE_NAMES)
      expect(await part(`name="f"; filename="${name}"`), name).to.equal(200);
    for (const name of ['a.php', 'a;b.txt', 'filename=b.txt'])
      expect(await part(`name="f"; filename="${name}"`), name).to.equal(403);
  });

  it('passes uploads in the formats of .NET, Java and Node.js', async () => {
    for (const head of [
      "name=f; filename=a.txt; filename*=utf-8''a.txt",
      `name=f; filename="=?utf-8?B?0LwudHh0?="; filename*=utf-8''%D0%BC.txt`,
      'name=q\r\nContent-Type: text/plain; charset=utf-8',
      'name="q"\r\nContent-Type: text/plain; charset=US-ASCII\r\nContent-Transfer-Encoding: 8bit',
      'name="f"; filename="a.png"\r\nContent-Type: image/png\r\nContent-Transfer-Encoding: binary\r\nContent-Length: 5',
    ])
      expect(await part(head), head).to.equal(200);
    const form = new FormData();
    for (const name of ORDINARY_FILE_NAMES) form.append('files', new Blob(['words']), name);
    const encoded = new Response(form);
    const type = { 'content-type': encoded.headers.get('content-type') };
    expect(await send(type, Buffer.from(await encoded.arrayBuffer()))).to.equal(200);
  });

  it('inspects the fields behind a quoted boundary, and refuses other ambiguous bodies', async () => {
    expect(await part('name=q', { value: SQL })).to.equal(403);
    expect(await part("name='q'")).to.equal(400);
    expect(await part('name=q', { boundary: ' b-1' })).to.equal(400);
    expect(await part('name=q\r\nContent-Transfer-Encoding: base64')).to.equal(403);
    expect(await part('name=q\r\nContent-Type: text/plain; charset=utf-7')).to.equal(403);
  });

  it('accepts the methods and JSON types of REST APIs, unless the policy has lists of its own', async () => {
    for (const method of ['PUT', 'PATCH', 'DELETE']) {
      expect(await send(JSON_TYPE, '{}', { method })).to.equal(200);
      expect(await send(JSON_TYPE, '{}', { method, host: 'listed' })).to.equal(403);
    }
    expect(await send(JSON_TYPE, '{}', { method: 'PROPFIND' })).to.equal(403);
    for (const type of ['application/merge-patch+json', 'text/json; charset=utf-8']) {
      const headers = { 'content-type': type };
      expect([await send(headers, '{"a":1}'), await send(headers, JSON.stringify({ SQL }))]).to.deep.equal([
        200, 403,
      ]);
      expect(await send(headers, '{"a":1}', { host: 'listed' })).to.equal(403);
    }
  });

  it('inspects compressed JSON, within the limit for the decompressed body', async () => {
    const large = { padding: 'a'.repeat(200_000) };
    for (const [coding, compress] of Object.entries({ gzip: gzipSync, deflate: deflateSync })) {
      const post = (value: object, host = 'plain') =>
        send({ ...JSON_TYPE, 'content-encoding': coding }, compress(JSON.stringify(value)), { host });
      expect([await post({ a: 'words' }), await post({ SQL }), await post(large)]).to.deep.equal([
        200, 403, 413,
      ]);
      expect([await post(large, 'partial'), await post({ SQL, ...large }, 'partial')]).to.deep.equal([
        200, 403,
      ]);
    }
  });

  it('refuses a compressed body that it cannot inspect', async () => {
    const gzip = { 'content-encoding': 'gzip' };
    expect(await send({ ...JSON_TYPE, ...gzip }, 'not gzip')).to.equal(400);
    expect(await send({ ...JSON_TYPE, 'content-encoding': 'br' }, brotliCompressSync('{}'))).to.be.oneOf([
      400, 403,
    ]);
    expect(
      await send({ 'content-type': 'application/x-www-form-urlencoded', ...gzip }, gzipSync('a=b')),
    ).to.equal(403);
  });

  it('inspects and forwards large multipart fields with partialInspection: all', async () => {
    const value = 'words '.repeat(1_000);
    expect(await part('name=q', { value, host: 'partial' })).to.equal(200);
    expect(await part('name=q', { value: `${value}<script>`, host: 'partial' })).to.equal(403);
  });
});
