import { resolveClient } from '../../src/engine/pipeline/exchange/client-address/resolve-client.js';
import type { DownstreamContext } from '../../src/engine/pipeline/exchange/downstream/downstream.js';
import type { ExchangeRecord } from '../../src/engine/pipeline/exchange/exchange-record.js';
import { FieldList } from '../../src/engine/pipeline/exchange/message/fields.js';
import { PlainRequestHead } from '../../src/engine/pipeline/exchange/message/heads.js';
import { DEFAULT_LISTENER_SETTINGS } from '../../src/shared/ir/listener.js';

const CONTEXT: DownstreamContext = {
  listener: 'tcp/127.0.0.1:80',
  settings: DEFAULT_LISTENER_SETTINGS,
  secure: false,
  sniServer: undefined,
  remoteAddress: '192.0.2.7',
  remotePort: 40_000,
  localAddress: '127.0.0.1',
  publicPort: 80,
  trusted: false,
  clientCertificate: undefined,
  isClientVerified: false,
  addForwarded: () => undefined,
};

/** The record of an ordinary request, with what a test wants otherwise. */
export function exchangeRecord(difference: Partial<ExchangeRecord>): ExchangeRecord {
  const fields = new FieldList();
  fields.add('user-agent', 'curl/8');
  const request = new PlainRequestHead({
    method: 'GET',
    scheme: 'http',
    authority: 'a.test',
    path: '/',
    fields,
  });
  return {
    context: CONTEXT,
    client: resolveClient(difference.context ?? CONTEXT, difference.request ?? request),
    request,
    originalMethod: 'GET',
    originalAuthority: 'a.test',
    originalPath: '/',
    rule: {
      route: 'HTTPRoute/a/b@Gateway/a/g',
      namespace: 'a',
      index: 0,
      name: undefined,
    },
    caller: undefined,
    backend: undefined,
    endpoint: undefined,
    attempts: 1,
    status: 200,
    requestBytes: 0,
    responseBytes: 0,
    startedAt: 0,
    upstreamStartedAt: 0,
    upstreamHeadAt: 0,
    responseHeadAt: 0,
    endedAt: 1,
    cacheResult: '',
    trace: undefined,
    termination: 'complete',
    detail: '',
    ...difference,
  };
}
