/** `auth_request`: a subrequest to a location of the server snippet decides whether a request is allowed. */
import { callService } from '../exchange/attempts/call-service.js';
import type { NginxCalls } from '../../../controls/nginx/config.js';
import { hidesParentSegment } from '../../../shared/formats/http/path-readings.js';
import type { Block, BlockSettings, DenialPage } from '../../../shared/ir/snippet.js';
import { CpuLimitExceeded, cpuMeter } from '../../../shared/util/cpu-meter.js';
import { messageOf } from '../../../shared/util/errors.js';
import type { ControlServices } from '../access/compiled-control.js';
import type { ServiceFault, ServiceResponse } from '../exchange/attempts/service-call.js';
import { joinCallers } from '../exchange/client/caller.js';
import { CONTINUE, type StepOutcome, SUSPENDED } from '../exchange/contracts/step-outcome.js';
import type { StepExchange } from '../exchange/exchange.js';
import { writeCdnLoop } from '../exchange/message/cdn-loop.js';
import { FieldList } from '../exchange/message/fields.js';
import { PlainRequestHead } from '../exchange/message/heads.js';
import { AUTHORIZATION_TIMEOUT_MS, deny } from '../filters/external-auth/authorization-outcome.js';
import { isAboutContent, isForwardable } from '../filters/external-auth/forwardable-fields.js';
import { findLocation } from './find-location.js';
import { editHeaders, setAuthority, setProxyHeaders } from './header-edits.js';
import { passedAuthority, passedTarget, upstreamOf } from './proxy-pass.js';
import { isRedirect, toResponse } from './send-reply.js';
import { type Selection, SnippetRun } from './snippet-state.js';
import { type Reply, StatementRunner } from './statement-runner.js';
import { encodePath, toHeaderText, toTargetText } from './uri-text.js';

/** The maximum size of an `error_page` that comes from a backend. */
const MAX_PAGE_BYTES = 64 * 1024;

type Outcome = ServiceResponse | ServiceFault;

export class AuthRequestControl {
  readonly #control: NginxCalls<string>;
  readonly #services: ControlServices;

  constructor(control: NginxCalls<string>, services: ControlServices) {
    this.#control = control;
    this.#services = services;
  }

  admit(exchange: StepExchange): StepOutcome {
    const selection = SnippetRun.of(exchange).selected.get(this.#control.snippets);
    const path = selection?.settings.authRequest ?? '';
    if (!selection || path === '') return CONTINUE;
    this.#authorize(path, selection).catch((fault: unknown) => {
      if (!exchange.closed)
        exchange.refuse(
          fault instanceof CpuLimitExceeded ? 503 : 500,
          `auth_request failed: ${messageOf(fault)}`,
        );
    });
    return SUSPENDED;
  }

  async #authorize(path: string, selection: Selection): Promise<void> {
    const { exchange } = selection.state;
    const outcome = await this.#subrequest(path, selection, false);
    if (exchange.closed) return;
    const { status } = outcome;
    if (!('fields' in outcome) || status >= 500) {
      exchange.refuse(
        503,
        `auth_request failed: ${'detail' in outcome ? outcome.detail : `status ${status}`}`,
      );
      return;
    }
    exportVariables(outcome, selection);
    // `add_header` may pass on a cookie of the service, so the response leaves as private.
    if (outcome.fields.has('set-cookie')) exchange.sessionCookies ??= new Map();
    if (status === 401 || status === 403) await this.#deny(outcome, selection);
    else if (status >= 300) exchange.refuse(500, `auth_request got the unexpected status ${status}`);
    else {
      exchange.caller = joinCallers(exchange.caller, { user: '', identity: [], principal: '' });
      exchange.proceed();
    }
  }

  async #deny({ status, fields }: ServiceResponse, selection: Selection): Promise<void> {
    const { exchange } = selection.state;
    const challenges = status === 401 ? fields.getAll('www-authenticate') : [];
    const page = selection.settings.denialPages?.find(({ statuses }) => statuses.includes(status));
    const response = page && (await this.#pageOf(page, status, selection));
    if (exchange.closed) return;
    if (!response) {
      const headers = challenges.flatMap((challenge) => ['www-authenticate', challenge]);
      exchange.refuse(status, 'auth_request denies the request', headers);
      return;
    }
    const sent = new FieldList();
    response.fields.forEach((name, value) => {
      if (isForwardable(name) || isAboutContent(name)) sent.add(name, value);
    });
    for (const challenge of challenges) sent.add('www-authenticate', challenge);
    deny(exchange, response.status, sent, response.body);
  }

  /** Undefined if the page cannot be loaded. The client then gets the plain denial. */
  async #pageOf(
    page: DenialPage,
    denied: number,
    selection: Selection,
  ): Promise<ServiceResponse | undefined> {
    const { state, settings } = selection;
    const target = cpuMeter.run(state.exchange, () => state.expand(page.target));
    const given = typeof page.status === 'number' ? page.status : undefined;
    // A variable can make only a URL, never the path of an internal location.
    const [first] = page.target;
    if (typeof first !== 'string' || !/^[@/]/.test(first)) {
      const status = given !== undefined && isRedirect(given) ? given : 302;
      return cpuMeter.run(state.exchange, () => replied({ status, text: target }, settings, selection));
    }
    const outcome = await this.#subrequest(target, selection, true);
    if (!('fields' in outcome) || outcome.isCut) return undefined;
    // As in nginx, a redirect keeps its status.
    const keepsStatus =
      page.status === 'page' || (outcome.fields.has('location') && outcome.body.length === 0);
    return keepsStatus ? outcome : { ...outcome, status: given ?? denied };
  }

  /** Runs the location of a path or name. Its variables are those of the request, as in nginx. */
  #subrequest(location: string, selection: Selection, isPage: boolean): Promise<Outcome> {
    const { state } = selection;
    const { uri, args } = state;
    try {
      return cpuMeter.run(state.exchange, () =>
        Promise.resolve(this.#runLocation(location, selection, isPage)),
      );
    } finally {
      Object.assign(state, { uri, args });
    }
  }

  #runLocation(location: string, selection: Selection, isPage: boolean): Outcome | Promise<Outcome> {
    const { state, server } = selection;
    const block = locate(location, selection);
    if (!block) return { status: 503, detail: 'the named location does not exist' };
    const { uri } = state;
    const runner = new StatementRunner(block, state).run();
    const settings = server.complete(runner.settings);
    const { reply } = runner;
    if (reply && (isPage || decides(reply, settings, state.exchange)))
      return replied(reply, settings, selection);
    if (settings.isClosed === true || runner.needsRouting)
      return { status: 503, detail: 'its location has a directive that is not supported there' };
    const text = `${encodePath(state.uri)}${state.args === '' ? '' : `?${toTargetText(state.args)}`}`;
    const target = { uri: state.uri, args: state.args, text, isRewritten: state.uri !== uri };
    return this.#call({ ...selection, settings, target }, isPage);
  }

  #call(selection: Selection, isPage: boolean): Outcome | Promise<Outcome> {
    const {
      settings: { proxyPass: pass },
      state,
      target,
    } = selection;
    const upstream = pass && upstreamOf(pass, this.#control, this.#services);
    const path = pass && passedTarget(pass, target, state);
    if (!upstream || path === undefined)
      return { status: 503, detail: 'its location has no usable proxy_pass' };
    const request = toSubrequest(path, selection);
    setAuthority(request, passedAuthority(pass, selection) ?? '');
    return callService(upstream, request, {
      wheel: this.#services.wheel,
      timeoutMs: AUTHORIZATION_TIMEOUT_MS,
      namespace: state.exchange.rule?.namespace,
      maxBytes: MAX_PAGE_BYTES,
      needsBody: () => isPage,
    });
  }
}

/** A named location keeps the path of the request. */
function locate(location: string, { state, server }: Selection): Block | undefined {
  if (location.startsWith('@')) return server.named.find(([name]) => name === location)?.[1];
  const [path = '', ...query] = location.split('?');
  Object.assign(state, { uri: path, args: query.join('?') });
  return findLocation(server, state);
}

/** `/public%2F..%2Fadmin` looks exempt, but a decoding backend serves `/admin`. The service decides about such a path. */
function decides({ status }: Reply, { proxyPass }: BlockSettings, { originalPath }: StepExchange): boolean {
  return status >= 300 || !proxyPass || !hidesParentSegment(originalPath.split('?', 1)[0] ?? '');
}

/** A GET with the headers of the client's request, and without its body. */
function toSubrequest(path: string, { settings, state }: Selection): PlainRequestHead {
  const { request, cdnLoop } = state.exchange;
  const fields = new FieldList();
  request.fields.forEach((name, value) => {
    if (isForwardable(name) && !isAboutContent(name)) fields.add(name, value);
  });
  const scheme = settings.proxyPass?.origin.startsWith('https:') === true ? 'https' : 'http';
  const head = new PlainRequestHead({ method: 'GET', scheme, authority: request.authority, path, fields });
  editHeaders(fields, settings.inputHeaders ?? [], state);
  setProxyHeaders(head, settings.proxyHeaders ?? [], state);
  writeCdnLoop(fields, cdnLoop);
  return head;
}

function replied(reply: Reply, settings: BlockSettings, { state }: Selection): ServiceResponse {
  const { fields, body } = toResponse(reply, settings, state);
  // A sign-in location often remembers the requested URL in a cookie.
  for (const { name, value } of settings.addedHeaders ?? [])
    if (name === 'set-cookie') fields.add(name, toHeaderText(state.expand(value)));
  return { status: reply.status, fields, body, isCut: false };
}

/** Applies `auth_request_set`. */
function exportVariables({ status, fields }: ServiceResponse, { settings, state }: Selection): void {
  state.response = { status, received: fields, sent: fields };
  cpuMeter.run(state.exchange, () => {
    for (const { variable, value } of settings.exports ?? []) state.set(variable, state.expand(value));
  });
  state.response = undefined;
}
