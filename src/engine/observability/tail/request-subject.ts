import { fieldText } from '../../../shared/formats/http/field-text.js';
import { maskUrl } from '../../../shared/formats/http/mask-url.js';
import { INGRESS_MARK } from '../../../shared/formats/object-keys.js';
import type { TailEntry } from '../../../shared/ir/tail.js';
import { defined } from '../../../shared/util/collections/collections.js';
import { cutText } from '../../../shared/util/text/cut-text.js';
import { backendMsOf, CLIENT_CLOSED, type ExchangeRecord } from '../../pipeline/exchange/exchange-record.js';
import { hostnameOf } from '../../pipeline/exchange/message/heads.js';
import { requestIdOf } from '../../pipeline/exchange/message/request-id.js';
import { traceIdOf } from '../../pipeline/exchange/trace-parent.js';
import { MAX_TEXT_BYTES, rounded, type TailSubject } from './tail-subject.js';

/** The only namespace that serves a hostname on a socket, if there is one. */
export type HostOwner = (listener: string, hostname: string) => string | undefined;

/** A finished request. A field is computed only when it is read, and only while the record is valid. */
export class RequestSubject implements TailSubject {
  readonly countsAs: number;
  readonly namespace: string | undefined;
  readonly #record: ExchangeRecord;
  /** Undefined if the request belongs to the host's namespace, and the rule to another, such as the Gateway's. */
  readonly #rule: ExchangeRecord['rule'];
  #entry: TailEntry | undefined;

  constructor(record: ExchangeRecord, countsAs: number, ownerOf: HostOwner) {
    const { rule } = record;
    const ofRule = rule?.namespace === INGRESS_MARK ? undefined : rule?.namespace;
    const owner = isUnrouted(record)
      ? ownerOf(record.context.listener, hostnameOf(record.originalAuthority))
      : undefined;
    this.#record = record;
    this.countsAs = countsAs;
    this.namespace = owner ?? ofRule;
    this.#rule = ofRule === this.namespace ? rule : undefined;
  }

  get route(): string | undefined {
    return this.#rule?.route;
  }

  get cause(): string | undefined {
    return this.#record.cause;
  }

  get client(): string {
    return this.#record.client.address;
  }

  get host(): string {
    return cutText(this.#record.originalAuthority, MAX_TEXT_BYTES);
  }

  get path(): string {
    return shown(maskUrl(this.#record.originalPath));
  }

  get durationMs(): number {
    return rounded(this.#record.endedAt - this.#record.startedAt);
  }

  get user(): string | undefined {
    return shown(this.#record.caller?.user) || undefined;
  }

  get requestId(): string | undefined {
    return shown(requestIdOf(this.#record)) || undefined;
  }

  header(name: string): string {
    return shown(this.#record.request.fields.get(name));
  }

  describe(): TailEntry {
    return (this.#entry ??= this.#describe());
  }

  #describe(): TailEntry {
    const { client, host, path, countsAs, durationMs, user, requestId, namespace, route, cause } = this;
    const record = this.#record;
    const rule = this.#rule;
    const status = record.status || CLIENT_CLOSED;
    return {
      ...{ atMs: Date.now(), client, method: cutText(record.originalMethod, 32), host, path, status },
      ...(countsAs !== status && { countsAs }),
      ...{ durationMs, bytes: record.responseBytes },
      ...defined({ requestId, traceId: traceIdOf(record), user, namespace, route, cause }),
      ...(rule && { rule: rule.name ?? String(rule.index) }),
      ...backendOf(record),
      ...resultOf(record),
    };
  }
}

/** The filters of a listener and the default backend of an Ingress class have rules, but they are no team's routes. */
function isUnrouted({ cause, status, rule }: ExchangeRecord): boolean {
  if (cause === 'no-route-after-rewrite') return /^(?:Gateway|ListenerSet)\//.test(rule?.route ?? '');
  return cause === 'no-route' || (status === 404 && rule?.namespace === INGRESS_MARK);
}

function backendOf(record: ExchangeRecord): Pick<TailEntry, 'backend' | 'endpoint' | 'backendMs'> {
  const { backend, endpoint } = record;
  const backendMs = backendMsOf(record);
  return defined({
    backend: backend?.upstream?.backendPort ?? backend?.unresolved,
    endpoint: endpoint && `${endpoint.address}:${endpoint.port}`,
    backendMs: backendMs === undefined ? undefined : rounded(backendMs),
  });
}

function resultOf({ cacheResult, grpc, detail, checks, wouldDeny }: ExchangeRecord): Partial<TailEntry> {
  return defined({
    cache: cacheResult || undefined,
    grpcStatus: grpc?.code,
    error: cutText(detail, MAX_TEXT_BYTES) || undefined,
    waf: checks?.finding,
    wouldDeny,
  });
}

function shown(field = ''): string {
  return cutText(fieldText(field), MAX_TEXT_BYTES);
}
