import { expect } from 'chai';

import {
  compileAccessLogFormat,
  compileConnectionFormat,
} from '../../../../../src/engine/observability/access-log/access-log-format.js';
import {
  ACCESS_LOG_EXTENSIONS,
  ACCESS_LOG_TOKENS,
} from '../../../../../src/engine/observability/access-log/access-log-tokens.js';
import { AccessLogWriter } from '../../../../../src/engine/observability/access-log/access-log-writer.js';
import { CONNECTION_TOKENS } from '../../../../../src/engine/observability/access-log/connection-entry.js';
import { LogForwarder } from '../../../../../src/engine/observability/access-log/log-forwarder.js';
import type { ConnectionRecord } from '../../../../../src/engine/pipeline/exchange/connection-record.js';
import type { LogRecord } from '../../../../../src/shared/telemetry/tracing/log-record.js';
import { exchangeRecord } from '../../../../support/exchange-record.js';

const TIME = new Date(Date.UTC(2026, 10, 9, 8, 7, 6, 5));
const START = '192.0.2.7 - - [09/Nov/2026:08:07:06 +0000]';
const RELAYED: ConnectionRecord = {
  protocol: 'TLS',
  listener: 'tcp/127.0.0.1:443',
  client: '192.0.2.7',
  local: { address: '127.0.0.1', port: 443 },
  serverName: 'db.test',
  route: 'TLSRoute/shop/db',
  namespace: 'shop',
  backend: 'Service/shop/db/5432',
  upstream: 'Service/shop/db/5432/relay',
  endpoint: { address: '10.0.0.1', port: 5432 },
  attempts: 1,
  bytesReceived: 7,
  bytesSent: 12,
  startedAt: 10,
  endedAt: 1510,
  termination: 'complete',
  cause: undefined,
  detail: '',
  wouldDeny: ['shop/office:ipACL'],
};
const DENIED: ConnectionRecord = {
  ...RELAYED,
  protocol: 'UDP',
  serverName: '',
  backend: undefined,
  upstream: undefined,
  endpoint: undefined,
  attempts: 0,
  bytesReceived: 0,
  bytesSent: 0,
  endedAt: 10,
  termination: 'gateway',
  cause: 'address-denied',
  wouldDeny: undefined,
};

const lineOf = (format: string, record: ConnectionRecord): string =>
  compileConnectionFormat({ format })(record, TIME);
const parsed = (line: string): Record<string, unknown> => JSON.parse(line) as Record<string, unknown>;

describe('the access log line of a connection', () => {
  for (const [format, relayed, denied] of [
    ['common', `${START} "TLS - -" 200 12`, `${START} "UDP - -" 403 0`],
    ['combined', `${START} "TLS - -" 200 12 "-" "-"`, `${START} "UDP - -" 403 0 "-" "-"`],
    [
      'ingress-nginx',
      `${START} "TLS - -" 200 12 "-" "-" 7 1.500 [shop-db-5432] [] 10.0.0.1:5432 12 1.500 200 -`,
      `${START} "UDP - -" 403 0 "-" "-" 0 0.000 [-] [] - - - - -`,
    ],
    [
      '%H %v %A:%p %I %B %{ms}T %m %U%q',
      'TLS db.test 127.0.0.1:443 7 12 1500 - -',
      'UDP - 127.0.0.1:443 0 0 0 - -',
    ],
    [
      '%{namespace}x/%{route-name}x %{backend}x %{cause}x %{would-deny}x %{h}i',
      'shop/db Service/shop/db/5432 - shop/office:ipACL -',
      'shop/db - address-denied - -',
    ],
  ] as const)
    it(`keeps the fields of ${format}`, () => {
      expect([lineOf(format, RELAYED), lineOf(format, DENIED)]).to.deep.equal([relayed, denied]);
    });

  it('has the JSON members of a request, with their types', () => {
    const typesOf = (line: string): object =>
      Object.fromEntries(Object.entries(parsed(line)).map(([name, value]) => [name, typeof value]));
    const { rule, userAgent, ...general } = typesOf(
      compileAccessLogFormat({ format: 'json' })(exchangeRecord({ attempts: 0 }), TIME),
    ) as Record<string, string>;
    expect([rule, userAgent]).to.deep.equal(['number', 'string']);
    for (const record of [RELAYED, DENIED]) expect(typesOf(lineOf('json', record))).to.include(general);
  });

  it('has the added JSON members that have a value', () => {
    const fields = { team: '%{namespace}x', tenant: '%{X-Tenant}i' };
    const entry = parsed(compileConnectionFormat({ format: 'json', fields })(RELAYED, TIME));
    expect(entry).to.include({ team: 'shop', authority: 'db.test' }).and.not.to.have.property('tenant');
  });

  it('escapes the server name and the detail', () => {
    const forged = { ...RELAYED, serverName: 'a"\nb', detail: 'c"\nd' };
    expect(lineOf('"%v" "%{detail}x"', forged)).to.equal('"a\\"\\nb" "c\\"\\nd"');
    expect(parsed(lineOf('json', forged))).to.include({ authority: 'a"\nb' });
  });

  it('has values only for tokens that exist', () => {
    expect([...ACCESS_LOG_TOKENS.keys(), ...ACCESS_LOG_EXTENSIONS.keys()]).to.include.members([
      ...CONNECTION_TOKENS.keys(),
    ]);
  });

  it('is sampled apart from requests that alternate with it', () => {
    const lines: string[] = [];
    const sink = { write: (line: string) => lines.push(line.trim()) };
    const writer = new AccessLogWriter({ enabled: true, format: '%H', sampleRate: 0.5 }, sink);
    for (let round = 0; round < 4; round++) {
      writer.write(exchangeRecord({ originalMethod: 'GET' }));
      writer.writeConnection(RELAYED);
    }
    expect(lines).to.deep.equal(['HTTP/1.1', 'TLS', 'HTTP/1.1', 'TLS']);
  });

  it('goes to a collector with its namespace, and without an HTTP status', () => {
    const exported: unknown[] = [];
    const publish = (_topic: unknown, batch: unknown): void => {
      const { records } = batch as { records: readonly LogRecord[] };
      exported.push(...records.map(({ body, attributes }) => ({ body, attributes })));
    };
    const forwarder = new LogForwarder({ publish, subscribe: () => undefined }, 'otel');
    new AccessLogWriter({ enabled: true, format: '%H %s', sampleRate: 1 }, forwarder).writeConnection(DENIED);
    forwarder.flush();
    expect(exported).to.deep.equal([
      { body: 'UDP 403', attributes: { 'network.transport': 'udp', 'route.namespace': 'shop' } },
    ]);
  });
});
