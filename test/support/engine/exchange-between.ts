import type { ExchangeServices } from '../../../src/engine/pipeline/exchange/exchange-services.js';
import type { RetryPolicy } from '../../../src/shared/ir/upstream.js';
import { DEFAULT_LISTENER_SETTINGS } from '../../../src/shared/ir/listener.js';
import type { DownstreamStream } from '../../../src/engine/pipeline/exchange/downstream/downstream.js';
import { FieldList, type Fields } from '../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainRequestHead, type ResponseHead } from '../../../src/engine/pipeline/exchange/message/heads.js';
import { HttpExchange } from '../../../src/engine/pipeline/exchange/http-exchange.js';
import { BodyChunk } from '../../../src/engine/pipeline/exchange/body/body-chunk.js';
import type { ResponseTap, BackendEntry, RuleEntry } from '../../../src/engine/pipeline/exchange/exchange.js';
import { RELAY, type INTERCEPT } from '../../../src/engine/pipeline/exchange/steps/step-outcome.js';
import { TimerWheel } from '../../../src/engine/base/time/timer-wheel.js';
import type {
  EndpointConnector,
  Unavailable,
  UpstreamHandler,
  UpstreamStream,
} from '../../../src/engine/pipeline/exchange/backend/upstream.js';
import { WRITTEN, type WriteOutcome } from '../../../src/engine/transport/transport.js';
import { contextOf } from './exchange-fixture.js';

/** The client, which records the calls that it receives. */
export class Client implements DownstreamStream {
  readonly received: string[] = [];
  outcome: WriteOutcome = WRITTEN;
  readonly context;
  proxyError: string | undefined;

  constructor({ limit = -1, streamIdleMs = 0 }: Options = {}) {
    const settings = { maxRequestBodyBytes: limit, streamIdleTimeoutMs: streamIdleMs };
    this.context = contextOf({ settings: { ...DEFAULT_LISTENER_SETTINGS, ...settings } });
  }

  sendInformational(head: ResponseHead): void {
    this.received.push(`interim ${head.status}`);
  }

  sendHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    this.received.push(`head ${head.status}`);
    this.proxyError = head.fields.get('proxy-status')?.split('error=')[1];
    return this.sendData(chunk);
  }

  sendData(chunk: BodyChunk): WriteOutcome {
    this.received.push(`data ${chunk.view().toString().trim()}${chunk.last ? '.' : ''}`);
    return this.outcome;
  }

  sendTrailers(fields: Fields): void {
    this.received.push(`trailers ${fields.toList().toFlat().join(' ')}`);
  }

  abort(): void {
    this.received.push('abort');
  }

  resumeBody(): void {
    this.received.push('resume body');
  }

  pauseBody(): void {
    this.received.push('pause body');
  }

  tunnelEnd(): undefined {
    return undefined;
  }

  release(): void {
    this.received.push('release');
  }
}

/** One attempt. */
class Attempt implements UpstreamStream {
  isConnecting = false;
  readonly received: string[] = [];
  outcome: WriteOutcome = WRITTEN;

  constructor(
    readonly endpoint: { readonly address: string; readonly port: number },
    readonly reused: boolean,
    readonly body: string,
    readonly handler: UpstreamHandler,
  ) {}

  sendData(chunk: BodyChunk): WriteOutcome {
    this.received.push(`data ${chunk.view().toString()}${chunk.last ? '.' : ''}`);
    return this.outcome;
  }

  sendTrailers(): void {
    this.received.push('trailers');
  }

  resume(): void {
    this.received.push('resume');
  }

  tunnelEnd(): undefined {
    return undefined;
  }

  abort(): void {
    this.received.push('abort');
  }
}

/** The cache: notes what it hears of a response. */
export class Tap implements ResponseTap {
  readonly received: string[] = [];
  verdict: typeof RELAY | typeof INTERCEPT = RELAY;
  isWanted = false;
  onHead(): typeof RELAY | typeof INTERCEPT {
    this.received.push('head');
    return this.verdict;
  }
  onData(chunk: BodyChunk): void {
    this.received.push(`data ${chunk.view().toString()}`);
  }
  onEnd(): void {
    this.received.push('end');
  }
  onAbort(): void {
    this.received.push('abort');
  }
  onFailure(): boolean {
    return false;
  }
  wantsRest(): boolean {
    return this.isWanted;
  }
}

interface Options {
  readonly method?: string;
  readonly upgrade?: string;
  readonly first?: string;
  readonly last?: boolean;
  readonly limit?: number;
  readonly streamIdleMs?: number;
  readonly retry?: RetryPolicy;
  readonly retryBudget?: BackendEntry['retryBudget'];
  readonly reused?: boolean;
  readonly isConnecting?: boolean;
  readonly isGrpc?: boolean;
  readonly grpcTimeout?: string;
  readonly onAttemptFailed?: () => void;
  readonly times?: Partial<Pick<RuleEntry, 'requestMs' | 'backendRequestMs' | 'awaitHeadMs'>>;
  /** What the balancer gives, one after the other; the last one stays. */
  readonly choices?: readonly (number | Unavailable)[];
  readonly upstream?: undefined;
  readonly tap?: Tap;
  readonly rule?: Partial<RuleEntry>;
  readonly services?: Pick<ExchangeServices, 'shedder' | 'throttle'>;
}

const NO_STEPS = { requestSteps: [], responseSteps: [] };

/** One exchange between such a client and such backends, begun. */
export function exchangeBetween(options: Options = {}) {
  const { method = 'GET', first = '', last = true, choices = [1], tap } = options;
  const client = new Client(options);
  const attempts: Attempt[] = [];
  const ended: string[] = [];
  let chosen = 0;
  let passedMs = 0;
  const connector = (port: number): EndpointConnector => {
    const endpoint = { address: '127.0.0.1', port };
    const open: EndpointConnector['open'] = ({ chunk }, handler) => {
      const attempt = new Attempt(endpoint, options.reused === true, chunk.view().toString(), handler);
      attempt.isConnecting = options.isConnecting === true;
      attempts.push(attempt);
      return attempt;
    };
    return { endpoint, open, retire: () => undefined, close: () => undefined };
  };
  const choose = (): EndpointConnector | Unavailable => {
    const choice = choices[Math.min(chosen++, choices.length - 1)] ?? 1;
    return typeof choice === 'number' ? connector(choice) : choice;
  };
  const backend: BackendEntry = {
    ...NO_STEPS,
    weight: 1,
    upstream: 'upstream' in options ? undefined : { key: 'u', choose },
    refusal: undefined,
    policy: undefined,
    retryBudget: options.retryBudget,
  };
  const rule: RuleEntry = {
    ...NO_STEPS,
    route: 'r',
    namespace: 'ns',
    index: 0,
    name: undefined,
    refusal: undefined,
    backends: { entries: [backend], next: () => backend },
    requestMs: 0,
    backendRequestMs: 0,
    awaitHeadMs: 0,
    ...options.times,
    retry: options.retry,
    affinity: undefined,
    ...options.rule,
  };
  const wheel = new TimerWheel(20, () => performance.now() + passedMs);
  const services = {
    router: { route: () => ({ rule, matchedPrefix: undefined }) },
    cache: undefined,
    observer: {
      onExchangeEnd: (record: { termination: string; status: number }) =>
        ended.push(`${record.termination} ${record.status}`),
      onRequestRefused: () => undefined,
      onAttemptFailed: () => options.onAttemptFailed?.(),
    },
    counters: new Float64Array(16),
    wheel,
    ...options.services,
  };
  const request = new PlainRequestHead({
    method,
    scheme: 'http',
    authority: 'a.test',
    path: '/',
    fields: new FieldList([
      ...(options.isGrpc === true ? ['content-type', 'application/grpc'] : []),
      ...(options.grpcTimeout === undefined ? [] : ['grpc-timeout', options.grpcTimeout]),
    ]),
    acceptsTrailers: options.isGrpc === true,
    upgrade: options.upgrade ?? '',
    contentLength: last ? first.length : -1,
  });
  const bytes = Buffer.from(first);
  const exchange = new HttpExchange(
    services,
    client,
    request,
    new BodyChunk().set(bytes, 0, bytes.length, last),
  );
  exchange.tap = tap;
  exchange.begin();
  /** Fires the timers that are due. */
  const tick = (): void => {
    passedMs += 100;
    wheel.advance();
  };
  return { client, attempts, ended, exchange, services, tick };
}
