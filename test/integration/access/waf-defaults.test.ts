import { buffer } from 'node:stream/consumers';
import { brotliCompressSync, deflateSync, gzipSync } from 'node:zlib';

import { expect } from 'chai';

import type { TuningData } from '../../../src/operations/management/api/waf/tuning-data.js';
import { AccessFixture } from '../../support/access/access-fixture.js';
import {
  ORDINARY_FILE_NAMES,
  ORDINARY_MESSAGES,
  ORDINARY_TEXTS,
} from '../../support/access/ordinary-texts.js';
import { describeWithModSecurity } from '../../support/modsecurity.js';
import { sendRequest } from '../../support/send-request.js';
import { until } from '../../support/until.js';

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
    const response = await sendRequest(fixture.httpPort, { method, path, headers: all, body });
    if (response.status === 200)
      expect(Buffer.from(response.body, 'latin1').equals(Buffer.from(body))).to.equal(true);
    return response.status;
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
      observed: { mode: 'detect' },
      extended: { rules: 'SecRuleUpdateTargetById 942100 "REQUEST_HEADERS:X-Note"' },
      tagged: { rules: 'SecRuleUpdateTargetByTag attack-sqli "REQUEST_HEADERS:X-Note"' },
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

  it('passes prose of several lines in a form, a multipart form and JSON', async () => {
    for (const text of ORDINARY_MESSAGES) {
      const value = text.replaceAll('\n', '\r\n');
      const form = send(
        { 'content-type': 'application/x-www-form-urlencoded' },
        new URLSearchParams({ value }).toString(),
      );
      expect([await form, await part('name=q', { value }), await message(text)], text).to.deep.equal([
        200, 200, 200,
      ]);
    }
  });

  it('still blocks shell commands, HTTP request lines and SQL before or after ordinary prose in the same value', async () => {
    const prose = ORDINARY_MESSAGES.filter((text) => !/['"]/.test(text)).join('\n');
    for (const line of [
      'whoami',
      'set',
      'sleep 5',
      'time whoami',
      'time sleep 5',
      'time rm notes',
      'sleep infinity 1',
      "net'cat' myhost 80",
      'more 1/2/notes',
      'find ..',
      'more notes.1',
      'fetch 127.1',
      'fetch www.example.org',
      'more www.a.b/../notes',
      'more $1a$B',
      'find a@b.c -delete',
      'system (id)',
      'system (include a)',
      'set a !PATH!',
      'more notes???? a',
      '(php). (info)()',
      'Location: foo\r\n .b.test',
      'a; more notes',
      'more notes; whoami',
      'more notes.txt',
      'find a -delete',
      'find a "\n" -delete',
      'del a\\b',
      'head a $B',
      'GET /a',
      'post a\nHTTP/1.1',
      'Location: http://a.test',
      '(a) (b)',
      'a having b=1',
      '1 select a from b',
      'a onblur=b',
    ])
      for (const text of [`${prose}\n${line}\nAnn`, `a\n${line}\n${prose}`])
        expect(await message(text), text).to.equal(403);
    const long = '\nmore words'.repeat(9000);
    expect([await message(long), await message(`${long}\nid a`)]).to.deep.equal([200, 403]);
  });

  it('passes a line that begins with a command word only up to 4,000 bytes', async () => {
    const line = (words: number) => message(`Hello,\nMore${' word'.repeat(words)}`);
    expect([await line(799), await line(800)]).to.deep.equal([200, 403]);
  });

  it('passes long runs of line feeds, digits and letters', async () => {
    for (const text of [`a${'\n'.repeat(4000)}b`, '12.5 '.repeat(18_000), 'g'.repeat(100_000)])
      expect(await message(text)).to.equal(200);
  });

  it('still blocks SQL injection and XSS with unusual characters, also beside Russian and Chinese text', async () => {
    const converted = [
      SQL.replaceAll("'", '＇'),
      SQL.replaceAll(' ', '\u00a0'),
      SQL.replace('o', 'ｏ'),
      '1 or 1＝1',
    ];
    for (const text of [SQL, ...converted, '¼b¾bold¼/b¾', '¼script src=a¾', '¼script¾'])
      expect(
        await send(JSON_TYPE, JSON.stringify({ a: 'Где мой заказ?', text, z: '我的订单' })),
        text,
      ).to.equal(403);
    for (const stray of ['', '%A0', '%C3%A9%A0', '%E4'])
      expect(await send({}, '', { method: 'GET', path: `/?q=${stray}%BCb${stray}%BE` }), stray).to.equal(403);
  });

  it('inspects a header that SecRuleUpdateTargetById or SecRuleUpdateTargetByTag adds, and still passes Russian and Chinese text', async () => {
    const body = JSON.stringify({ a: 'мой дом, хорошо', b: '将初始化表达式添加到未初始化的所有属性' });
    for (const host of ['extended', 'tagged']) {
      expect(await send({ ...JSON_TYPE, 'x-note': SQL }, body, { host }), host).to.equal(403);
      expect(await send(JSON_TYPE, body, { host }), host).to.equal(200);
    }
  });

  it('passes ordinary text in XML, a cookie and a header', async () => {
    const text = '将初始化表达式添加到未初始化的所有属性';
    const sent = Buffer.from(text).toString('latin1');
    const headers = { 'content-type': 'text/xml', cookie: `a=${sent}`, referer: sent };
    expect(await send(headers, Buffer.from(`<a><b>${text}</b><b>мой дом, хорошо</b></a>`))).to.equal(200);
  });

  it('blocks SQL and scripts in the names of files and of their fields', async () => {
    for (const name of [SQL, encodeURIComponent(SQL), '<img src=x onerror=alert(1)>', 'a%3Bb.txt'])
      for (const head of [`name="f"; filename="${name}"`, `name="${name}"; filename="a.txt"`])
        expect(await part(head), head).to.equal(403);
  });

  it('passes ordinary file names, but blocks a.php and names with a semicolon or "filename="', async () => {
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
      'name=q\r\nContent-Type: text/plain; charset="utf-8"',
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
    const hidden = gzipSync(JSON.stringify({ SQL }));
    for (const body of [
      ...[gzipSync(''), gzipSync('{}')].map((first) => Buffer.concat([first, Buffer.alloc(1), hidden])),
      Buffer.concat([deflateSync('{}'), hidden]),
      gzipSync('{}').subarray(0, -4),
    ])
      for (const host of ['plain', 'partial'])
        expect(await send({ ...JSON_TYPE, ...gzip }, body, { host })).to.equal(400);
    expect(await send({ ...JSON_TYPE, 'content-encoding': 'br' }, brotliCompressSync('{}'))).to.be.oneOf([
      400, 403,
    ]);
    expect(
      await send({ 'content-type': 'application/x-www-form-urlencoded', ...gzip }, gzipSync('a=b')),
    ).to.equal(403);
  });

  it('records the full size of an oversized chunked or compressed body in detect mode', async () => {
    const body = JSON.stringify({ a: 'word '.repeat(140_000) });
    const url = `http://127.0.0.1:${fixture.managementPort}/trickster/waf-observations`;
    const headers = { host: 'observed.test', ...JSON_TYPE, 'transfer-encoding': 'chunked' };
    await sendRequest(fixture.httpPort, { method: 'POST', path: '/chunked', headers, body });
    await send({ ...JSON_TYPE, 'content-encoding': 'gzip' }, gzipSync(body), {
      host: 'observed',
      method: 'PUT',
    });
    const sizes = async () =>
      ((await (await fetch(url)).json()) as TuningData).observations.map(({ oversize }) => oversize);
    await until(async () => (await sizes()).length === 2, 50);
    for (const size of await sizes()) expect(size).to.deep.equal(['maxBodySize', 2 ** 20]);
  });

  it('inspects and forwards large multipart fields with partialInspection: all', async () => {
    const value = 'words '.repeat(1_000);
    expect(await part('name=q', { value, host: 'partial' })).to.equal(200);
    expect(await part('name=q', { value: `${value}<script>`, host: 'partial' })).to.equal(403);
  });
});
