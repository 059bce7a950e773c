import { expect } from 'chai';

import { toOtlpJson } from '../../../../../src/shared/telemetry/tracing/otlp-json.js';

describe('telemetry/tracing/otlp-json', () => {
  it('writes times without losing digits, kinds as numbers and values with their type', () => {
    const span = {
      traceId: 'a'.repeat(32),
      spanId: 'b'.repeat(16),
      parentId: 'c'.repeat(16),
      name: 'request',
      kind: 'server',
      startMs: 1_700_000_000_123.5,
      endMs: 1_700_000_000_124,
      attributes: { text: 'x', whole: 3, part: 0.5, flag: true },
      failure: 'no answer',
    } as const;
    const written: unknown = JSON.parse(
      toOtlpJson([span], { 'service.name': 'shop', 'service.version': '1.2.3' }),
    );
    expect(written).to.deep.equal({
      resourceSpans: [
        {
          resource: {
            attributes: [
              { key: 'service.name', value: { stringValue: 'shop' } },
              { key: 'service.version', value: { stringValue: '1.2.3' } },
            ],
          },
          scopeSpans: [
            {
              scope: { name: 'trickster-gateway' },
              spans: [
                {
                  traceId: 'a'.repeat(32),
                  spanId: 'b'.repeat(16),
                  parentSpanId: 'c'.repeat(16),
                  name: 'request',
                  kind: 2,
                  startTimeUnixNano: '1700000000123500000',
                  endTimeUnixNano: '1700000000124000000',
                  attributes: [
                    { key: 'text', value: { stringValue: 'x' } },
                    { key: 'whole', value: { intValue: '3' } },
                    { key: 'part', value: { doubleValue: 0.5 } },
                    { key: 'flag', value: { boolValue: true } },
                  ],
                  status: { code: 2, message: 'no answer' },
                },
              ],
            },
          ],
        },
      ],
    });
  });
});
