import type { CauseId } from '../../../shared/causes/causes.js';
import { reportCause } from '../../../shared/causes/report-cause.js';
import { backendPortOf, type UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import type {
  CheckedConnection,
  ConnectionObserver,
  ConnectionRecord,
} from '../../pipeline/exchange/connection-record.js';
import type { Termination } from '../../pipeline/exchange/exchange-record.js';

/** What is known of a connection when it arrives. */
type ConnectionOrigin = Pick<ConnectionRecord, 'protocol' | 'listener' | 'client' | 'local' | 'serverName'>;

/** With any other cause, the termination is `gateway`. UDP has no close, so silence is the normal end of a session. */
const TERMINATION_BY_CAUSE: Readonly<Partial<Record<CauseId, Termination>>> = {
  'udp-idle-timeout': 'complete',
  'udp-session-recycled': 'complete',
  'tcp-idle-timeout': 'timeout',
  'peer-unreachable': 'timeout',
  'shutdown-timeout': 'shutdown',
};

/** Collects the record of one connection or UDP session, and reports its end once. */
export class ConnectionRecorder implements ConnectionRecord, CheckedConnection {
  readonly protocol: ConnectionRecord['protocol'];
  readonly listener: string;
  readonly client: string;
  readonly local: ConnectionRecord['local'];
  readonly serverName: string;
  readonly route: string | undefined;
  readonly namespace: string | undefined;
  upstream: string | undefined = undefined;
  endpoint: UpstreamEndpoint | undefined = undefined;
  attempts = 0;
  bytesReceived = 0;
  bytesSent = 0;
  readonly startedAt = performance.now();
  endedAt = 0;
  termination: Termination = 'complete';
  cause: CauseId | undefined = undefined;
  detail = '';
  wouldDeny: string[] | undefined = undefined;
  isUnlogged = false;
  readonly #observer: ConnectionObserver;

  constructor(
    observer: ConnectionObserver,
    origin: ConnectionOrigin,
    destination: Pick<ConnectionRecord, 'route' | 'namespace'> | undefined,
  ) {
    this.#observer = observer;
    this.protocol = origin.protocol;
    this.listener = origin.listener;
    this.client = origin.client;
    this.local = origin.local;
    this.serverName = origin.serverName;
    this.route = destination?.route;
    this.namespace = destination?.namespace;
  }

  get backend(): string | undefined {
    return this.upstream === undefined ? undefined : backendPortOf(this.upstream);
  }

  get isEnded(): boolean {
    return this.endedAt !== 0;
  }

  addAttempt(endpoint: UpstreamEndpoint): void {
    this.endpoint = endpoint;
    this.attempts++;
  }

  /** The gateway refuses or ends the connection. */
  endWith(cause: CauseId, detail = ''): void {
    if (this.isEnded) return;
    this.cause = cause;
    reportCause(cause, { listener: this.listener, remoteAddress: this.client, isRelayed: true }, detail);
    this.end(TERMINATION_BY_CAUSE[cause] ?? 'gateway', detail);
  }

  end(termination: Termination, detail = ''): void {
    if (this.isEnded) return;
    this.endedAt = performance.now();
    this.termination = termination;
    this.detail = detail;
    this.#observer.onConnectionEnd(this);
  }
}
