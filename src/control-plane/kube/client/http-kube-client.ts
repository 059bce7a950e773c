import { StringDecoder } from 'node:string_decoder';
import type { Observable } from 'rxjs';
import type { Dispatcher } from 'undici';

import { messageOf } from '../../../shared/util/errors.js';
import { isRecord } from '../../../shared/util/is-record.js';
import { listAt, textAt } from './json.js';
import { KubeApiError, refusal } from './kube-api-error.js';
import type { KubeAuthentication } from './kube-authentication.js';
import type { KubeClient, KubePatch, ListPage, ListQuery, Selection, WatchQuery } from './kube-client.js';
import { Reachability } from './reachability.js';
import { CRDS_PATH, LEASES } from './resource-path.js';
import { MissingPermissions } from './missing-permissions.js';

/** The API server times out after a minute. A slightly longer limit lets its own response through. Time in a queue counts. */
const RESPONSE_TIMEOUT_MS = 70_000;
/** etcd accepts no object larger than a few megabytes. */
const MAX_LINE_LENGTH = 16 * 1024 * 1024;
const MAX_STATUS_LENGTH = 64 * 1024;

const CONTENT_TYPES: Readonly<Record<KubePatch['type'], string>> = {
  apply: 'application/apply-patch+yaml',
  merge: 'application/merge-patch+json',
  json: 'application/json-patch+json',
};

type Query = Readonly<Record<string, string | number | boolean | undefined>>;

interface Call {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly query?: Query;
  readonly body?: object;
  readonly contentType?: string;
  readonly signal: AbortSignal | undefined;
  /** A watch has no idle timeout. */
  readonly streams?: boolean;
  /** A list can be large, so its body has only the idle timeout. */
  readonly isList?: boolean;
}

/**
 * Sends JSON requests to API paths over HTTP/2 (or 1.1) with undici, and returns parsed bodies. Its only
 * state is its connections and whether the last request got a response.
 */
export class HttpKubeClient implements KubeClient {
  readonly recovered$: Observable<void>;
  readonly missingPermissions = new MissingPermissions();
  readonly #reachability = new Reachability();
  readonly #authentication: KubeAuthentication;
  readonly #userAgent: string;
  readonly #timeoutMs: number;

  constructor(authentication: KubeAuthentication, userAgent: string, timeoutMs = RESPONSE_TIMEOUT_MS) {
    this.#timeoutMs = timeoutMs;
    this.#authentication = authentication;
    this.#userAgent = userAgent;
    this.recovered$ = this.#reachability.recovered$;
  }

  async list(path: string, query: ListQuery, signal?: AbortSignal): Promise<ListPage> {
    const { limit, continueToken } = query;
    const body = await this.#json({
      method: 'GET',
      path,
      query: { ...selection(query), limit, continue: continueToken },
      signal,
      isList: true,
    });
    return toPage(path, body);
  }

  async *watch(
    path: string,
    query: WatchQuery,
    signal: AbortSignal,
    onOpen?: () => void,
  ): AsyncGenerator<readonly string[]> {
    const { resourceVersion, timeoutSeconds } = query;
    const call: Call = {
      method: 'GET',
      path,
      query: { ...selection(query), watch: true, allowWatchBookmarks: true, resourceVersion, timeoutSeconds },
      signal,
      streams: true,
    };
    const response = await this.#send(call);
    onOpen?.();
    const splitter = new LineSplitter(MAX_LINE_LENGTH);
    try {
      for await (const chunk of response.body) {
        const lines = splitter.push(Buffer.isBuffer(chunk) ? chunk : Buffer.from(String(chunk)));
        if (lines.length > 0) yield lines;
      }
      const rest = splitter.end();
      if (rest.length > 0) yield rest;
    } catch (error) {
      throw pending(call, error);
    }
  }

  release(path: string): void {
    for (const streams of [false, true])
      this.missingPermissions.allowed(permissionOf({ method: 'GET', path, streams, signal: undefined }));
  }

  get(path: string, signal?: AbortSignal): Promise<unknown> {
    return this.#json({ method: 'GET', path, signal });
  }

  create(path: string, body: object, signal?: AbortSignal): Promise<unknown> {
    return this.#json({ method: 'POST', path, body, signal });
  }

  replace(path: string, body: object, signal?: AbortSignal): Promise<unknown> {
    return this.#json({ method: 'PUT', path, body, signal });
  }

  patch(path: string, patch: KubePatch, signal?: AbortSignal): Promise<unknown> {
    const query =
      patch.type === 'apply' ? { fieldManager: patch.fieldManager, force: patch.force ?? false } : {};
    const contentType = CONTENT_TYPES[patch.type];
    return this.#json({ method: 'PATCH', path, query, body: patch.body, contentType, signal });
  }

  delete(
    path: string,
    { uid }: { readonly uid: string | undefined },
    signal?: AbortSignal,
  ): Promise<unknown> {
    const body = { apiVersion: 'v1', kind: 'DeleteOptions', preconditions: { uid } };
    return this.#json({ method: 'DELETE', path, body, signal });
  }

  close(): Promise<void> {
    return this.#authentication.close();
  }

  async #json(call: Call): Promise<unknown> {
    const response = await this.#send(call);
    try {
      return await response.body.json();
    } catch (error) {
      throw pending(call, error);
    }
  }

  /** Rejects unless the response is a success. */
  async #send(call: Call): Promise<Dispatcher.ResponseData> {
    let response: Dispatcher.ResponseData;
    try {
      response = await this.#request(call);
    } catch (error) {
      if (call.signal?.aborted !== true) this.#reachability.saw(0);
      throw pending(call, error);
    }
    this.#reachability.saw(response.statusCode);
    const permission = permissionOf(call);
    if (response.statusCode !== 403) this.missingPermissions.allowed(permission);
    if (response.statusCode < 300) return response;

    if (response.statusCode === 401) this.#authentication.refused();
    const retryAfter = response.headers['retry-after'];
    const status = parseStatus(await response.body.text().catch(() => ''));
    // Every read of a CRD has a fallback, so a role need not allow it.
    if (response.statusCode === 403 && !call.path.startsWith(CRDS_PATH))
      this.missingPermissions.denied(permission, textAt(status, 'message') ?? '');
    throw refusal(
      describe(call),
      response.statusCode,
      status,
      typeof retryAfter === 'string' ? retryAfter : undefined,
    );
  }

  async #request(call: Call): Promise<Dispatcher.ResponseData> {
    const { server, headers, requests, watches, leases } = await this.#authentication.access();
    const pool = call.path.startsWith(`/apis/${LEASES.group}/`) ? leases : requests;
    const url = `${server}${call.path}${queryString(call.query ?? {})}`;
    // undici's own timeout starts only when a request has been sent.
    const deadline = new AbortController();
    const timer = setTimeout(() => {
      deadline.abort(new Error(`no response within ${this.#timeoutMs / 1_000} s`));
    }, this.#timeoutMs);
    const options = {
      method: call.method,
      headers: {
        accept: 'application/json',
        'user-agent': this.#userAgent,
        ...(call.body === undefined ? {} : { 'content-type': call.contentType ?? 'application/json' }),
        ...headers,
      },
      bodyTimeout: call.streams === true ? 0 : this.#timeoutMs,
      signal: call.signal ? AbortSignal.any([call.signal, deadline.signal]) : deadline.signal,
      ...(call.body === undefined ? {} : { body: JSON.stringify(call.body) }),
    };
    try {
      const response = await (call.streams === true
        ? watches.watch(url, options)
        : pool.request(url, options));
      if (mayLast(call, response)) clearTimeout(timer);
      else
        response.body.once('close', () => {
          clearTimeout(timer);
        });
      return response;
    } catch (error) {
      clearTimeout(timer);
      throw error;
    }
  }
}

/** The deadline covers the body too, except that of a watch or a list that succeeded. */
function mayLast({ streams, isList }: Call, { statusCode }: Dispatcher.ResponseData): boolean {
  return statusCode < 300 && (streams === true || isList === true);
}

function selection({ fieldSelector, labelSelector }: Selection): Query {
  return { fieldSelector, labelSelector };
}

function queryString(query: Query): string {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value !== undefined && value !== '') parameters.set(name, String(value));
  }
  const text = parameters.toString();
  return text === '' ? '' : `?${text}`;
}

function describe({ method, path }: Call): string {
  return `${method} ${path}`;
}

function permissionOf(call: Call): string {
  return `${describe(call)}${call.streams === true ? ' watch' : ''}`;
}

function pending(call: Call, error: unknown): KubeApiError {
  if (error instanceof KubeApiError) return error;
  return new KubeApiError(`${describe(call)}: ${messageOf(error)}`, {
    status: 0,
    reason: 'network',
    cause: error,
  });
}

function parseStatus(text: string): unknown {
  try {
    return JSON.parse(text.slice(0, MAX_STATUS_LENGTH));
  } catch {
    // A proxy in front of the API server may respond in another format.
    return { message: text.slice(0, 200) };
  }
}

function toPage(path: string, body: unknown): ListPage {
  const resourceVersion = textAt(body, 'metadata', 'resourceVersion');
  if (resourceVersion === undefined || !isRecord(body) || !('items' in body)) {
    throw new KubeApiError(`GET ${path}: the response is not a list`, { status: 0, reason: 'malformed' });
  }
  const apiVersion = textAt(body, 'apiVersion');
  const kind = textAt(body, 'kind')?.replace(/List$/, '');
  const continueToken = textAt(body, 'metadata', 'continue');
  return {
    // `items` is null when a Go server has none.
    items: listAt(body, 'items').map((item) => (isRecord(item) ? { apiVersion, kind, ...item } : item)),
    resourceVersion,
    ...(continueToken === undefined || continueToken === '' ? {} : { continueToken }),
  };
}

/** Cuts a byte stream into lines; a character or a line may be spread over chunks. */
export class LineSplitter {
  readonly #decoder = new StringDecoder('utf8');
  readonly #maxLength: number;
  #rest = '';

  /** `maxLength` is in characters. A longer line cannot be an API object and would only use up memory. */
  constructor(maxLength: number) {
    this.#maxLength = maxLength;
  }

  /** Throws a RangeError when a line grows past the limit. */
  push(chunk: Buffer): readonly string[] {
    const lines = (this.#rest + this.#decoder.write(chunk)).split('\n');
    this.#rest = lines.pop() ?? '';
    if (this.#rest.length > this.#maxLength)
      throw new RangeError(`a line has more than ${this.#maxLength} characters`);
    return lines.filter((line) => line.trim() !== '');
  }

  /** What came after the last line end. */
  end(): readonly string[] {
    const rest = this.#rest + this.#decoder.end();
    this.#rest = '';
    return rest.trim() === '' ? [] : [rest];
  }
}
