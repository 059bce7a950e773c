import { PassThrough } from 'node:stream';

import { expect } from 'chai';

import { connectCauseOf } from '../../../../../src/engine/pipeline/exchange/attempts/failure-causes.js';
import { BodyChunk } from '../../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import { ENCODERS } from '../../../../../src/engine/pipeline/exchange/compression/encoders.js';
import { LoadShedder } from '../../../../../src/engine/pipeline/exchange/load-shedder.js';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../../../../src/engine/pipeline/exchange/message/heads.js';
import { Overload } from '../../../../../src/engine/transport/overload.js';
import { CpuLimitExceeded } from '../../../../../src/shared/util/cpu-meter.js';
import { exchangeBetween } from '../../../../support/engine/exchange-between.js';
import { until } from '../../../../support/until.js';

/** The causes that need more than loopback sockets. test/integration/causes provokes the others. */
describe('the cause of an exchange', () => {
  const outcomeOf = ({ exchange, client }: ReturnType<typeof exchangeBetween>) => [
    exchange.cause,
    exchange.status,
    client.proxyError,
  ];

  const attempts = [
    ['exhausted', 'EMFILE', 'no-sockets', 503, 'connection_limit_reached'],
    ['connect', 'ENOTFOUND', 'backend-dns', 503, 'dns_error'],
    ['connect', 'EAI_AGAIN', 'backend-dns', 503, 'dns_error'],
    ['connect', 'EHOSTUNREACH', 'backend-unroutable', 503, 'destination_ip_unroutable'],
    ['connect', 'EACCES', 'backend-connect-failed', 503, 'destination_unavailable'],
    ['protocol', 'ERR_UNKNOWN', 'backend-invalid-response', 502, 'http_protocol_error'],
  ] as const;
  for (const [kind, code, ...expected] of attempts)
    it(`is ${expected[0]} after ${code}`, () => {
      const one = exchangeBetween();
      one.exchange.fetch.onUpstreamFailure({
        kind,
        cause: connectCauseOf(kind, { code, message: '' }),
        detail: code,
      });
      expect(outcomeOf(one)).to.deep.equal(expected);
    });

  it('names an overloaded worker', () => {
    const shedder = Object.assign(new LoadShedder(new Overload(), new Float64Array(16)), {
      refuses: () => true,
    });
    expect(outcomeOf(exchangeBetween({ services: { shedder } }))).to.deep.equal([
      'overloaded',
      503,
      'proxy_internal_response',
    ]);
  });

  it('names a namespace with too many open files', () => {
    const one = exchangeBetween({ services: { throttle: () => 'open-files' as const } });
    expect(outcomeOf(one)).to.deep.equal(['namespace-throttled', 503, 'proxy_internal_response']);
  });

  it('names the CPU limit', () => {
    const run = (): never => {
      throw new CpuLimitExceeded();
    };
    const one = exchangeBetween({ rule: { requestSteps: [{ run }] } });
    expect(outcomeOf(one)).to.deep.equal(['cpu-limit', 503, 'proxy_internal_response']);
  });

  it('names an encoder that fails on the thread pool', async () => {
    const compression = { codings: ['gzip'], contentTypes: ['*'], minBytes: 0 } as const;
    const { exchange, client } = exchangeBetween({ rule: { compression } });
    exchange.request.fields.add('accept-encoding', 'gzip');
    const { stream } = ENCODERS.gzip;
    Object.assign(ENCODERS.gzip, { stream: () => new PassThrough().destroy(new Error('out of memory')) });
    try {
      exchange.fetch.onUpstreamHead(
        new PlainResponseHead(200, new FieldList(['content-type', 'text/plain'])),
        new BodyChunk(),
      );
    } finally {
      Object.assign(ENCODERS.gzip, { stream });
    }
    await until(() => exchange.closed);
    expect(exchange.cause).to.equal('compression-failed');
    expect(client.received).to.include('abort');
  });
});
