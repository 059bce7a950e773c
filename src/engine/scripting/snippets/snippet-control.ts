/**
 * Runs nginx snippets.
 *
 * In: a compiled program. Out: the steps of a rule. {@link SnippetControl} runs before the access controls of its policy,
 * like nginx's rewrite phase. {@link RewriteTargetControl} and {@link ProxyHeaderControl} run after them and prepare the
 * request for the backend.
 */
import { hash } from 'node:crypto';

import {
  type Block,
  EMPTY_SERVER,
  type BlockSettings,
  inheritSettings,
  type ServerBlock,
  STRICT_REWRITES,
  type SnippetProgram,
  type SnippetServer,
} from '../../../shared/ir/snippet.js';
import { messageOf } from '../../../shared/util/errors.js';
import type { CompiledControl, ControlServices } from '../../pipeline/access/compiled-control.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../../pipeline/exchange/steps/step-outcome.js';
import type { SnippetExchange } from '../../pipeline/exchange/exchange.js';
import { hostnameOf, type ResponseHead } from '../../pipeline/exchange/message/heads.js';
import { allowsAddress } from './address-rules.js';
import { editResponse, hideHeaders } from './edit-response.js';
import { findLocation } from './find-location.js';
import { editHeaders, noteUrlDerivedHost, setAuthority, setProxyHeaders } from './header-edits.js';
import { sendReply } from './send-reply.js';
import {
  type SelectedServer,
  SnippetFailure,
  SnippetRun,
  SnippetState,
  type Selection,
} from './snippet-state.js';
import { StatementRunner } from './statement-runner.js';
import { encodePath, isUnsafeRewrite, toHeaderText, toTargetText } from './uri-text.js';
import { CpuLimitExceeded } from '../../../shared/util/cpu-meter.js';
import { directCache } from './snippet-caching.js';
import type { NginxRewriteTarget, NginxSnippets } from '../../../shared/ir/snippet-controls.js';
import { HAS_PROXY_PASS } from '../../pipeline/exchange/steps/step-slots.js';
import { STEP_HISTORY } from '../../pipeline/exchange/steps/step-history.js';
import { perObject } from '../../../shared/util/lazy.js';

/** As in nginx. */
const MAX_REROUTES = 10;
const ANY_NAMESPACE = '*';

/** The server block that the programs of a host share. */
export class SharedServer implements CompiledControl {
  readonly block: ServerBlock;
  /** The routes of a host have the same statements, which must run only once for a request. */
  readonly identity: string;
  readonly readsReceived: boolean;

  constructor(block: ServerBlock) {
    this.block = block;
    this.readsReceived = readsReceived(block);
    this.identity = hash('sha256', JSON.stringify(block.body.statements), 'base64');
  }

  admit(): StepOutcome {
    return CONTINUE;
  }
}

/** Looks for `$upstream_http_…` and `$upstream_cookie_…`. A false match costs only a copy of the headers. */
function readsReceived(part: ServerBlock | SnippetProgram): boolean {
  return /upstream_(?:http|cookie)_/.test(JSON.stringify(part));
}

const NO_SERVER = new SharedServer(EMPTY_SERVER);

export class SnippetControl {
  readonly #control: NginxSnippets;
  readonly #controlOf: ControlServices['control'];
  /** The servers that requests have selected. One is built again when its shared block changes. */
  #servers:
    Map<SnippetServer, { readonly shared: SharedServer; readonly selected: SelectedServer }> | undefined;

  constructor(control: NginxSnippets, controlOf: ControlServices['control']) {
    this.#control = control;
    this.#controlOf = controlOf;
  }

  admit(exchange: SnippetExchange): StepOutcome {
    return failingClosed(exchange, () => {
      const state = SnippetRun.of(exchange).stateOf(this.#control.key);
      const server = this.#serverOf(state);
      state.maps = this.#control.program.maps;
      state.readsReceived ||= server.readsReceived;
      return this.#runServer(server, state) ?? this.#runLocations(server, state);
    });
  }

  guardsNewPath(exchange: SnippetExchange): boolean {
    const selected = SnippetRun.of(exchange).selected.get(this.#control.key);
    return selected !== undefined && hasLeftLocation(selected);
  }

  ownsBackend(exchange: SnippetExchange): boolean {
    return SnippetRun.of(exchange).selected.get(this.#control.key)?.settings.proxyPass !== undefined;
  }

  receive(exchange: SnippetExchange, { fields }: ResponseHead): void {
    const { key, program } = this.#control;
    const selected = SnippetRun.of(exchange).selected.get(key);
    if (!selected) return;
    if (program.hiddenHeaders) hideHeaders(fields, program.hiddenHeaders, selected.state);
    if (selected.settings.hiddenHeaders) hideHeaders(fields, selected.settings.hiddenHeaders, selected.state);
  }

  respond(exchange: SnippetExchange, head: ResponseHead): void {
    const run = SnippetRun.of(exchange);
    const { key, program } = this.#control;
    // Nothing is selected if an earlier control has refused the request.
    const { state = run.stateOf(key), settings = this.#serverOf(state).complete(program.route.settings) } =
      run.selected.get(key) ?? {};
    state.maps = program.maps;
    state.readsReceived ||= !run.selected.has(key);
    try {
      editResponse(head, settings, state);
    } catch (error) {
      // The response has begun, so a value that is too long only loses the remaining edits.
      if (!(error instanceof SnippetFailure)) throw error;
    }
  }

  #serverOf({ authority }: SnippetState): SelectedServer {
    const host = hostnameOf(authority);
    const server = this.#control.program.servers.find(
      ({ hostnames }) =>
        hostnames.length === 0 ||
        hostnames.some((name) => (name.startsWith('*') ? host.endsWith(name.slice(1)) : name === host)),
    );
    if (!server) throw new Error('the snippet program has no server for every host');
    const shared = server.shared === undefined ? NO_SERVER : this.#controlOf(server.shared);
    if (!(shared instanceof SharedServer)) throw new Error('the server snippet is missing');
    const known = this.#servers?.get(server);
    if (known?.shared === shared) return known.selected;
    const selected = this.#combine(server, shared);
    (this.#servers ??= new Map()).set(server, { shared, selected });
    return selected;
  }

  #combine(server: SnippetServer, shared: SharedServer): SelectedServer {
    const { program } = this.#control;
    const { route, base } = program;
    const { inherited, body, named } = shared.block;
    const outer = base ? inheritSettings(base, inherited) : inherited;
    return {
      identity: shared.identity,
      body,
      named,
      route,
      locations: server.routed.length === 0 ? body.locations : [...body.locations, ...server.routed],
      readsReceived: shared.readsReceived || readsReceived(program),
      complete:
        outer === EMPTY_SERVER.inherited
          ? (settings) => settings
          : perObject((settings: BlockSettings) => inheritSettings(outer, settings)),
    };
  }

  /** Returns undefined if the request goes on to the locations of this rule. */
  #runServer(server: SelectedServer, state: SnippetState): StepOutcome | undefined {
    const { identity } = server;
    if (state.finishedServers.includes(identity)) return undefined;
    state.finishedServers.push(identity);
    const { uri, target, exchange } = state;
    if (this.#run(server.body, server, state).reply) return RESPONDED;
    if (state.uri === uri) return undefined;
    if (exchange.isBorrowed !== true) return this.#reroute(state);
    // The backend gets the path as it was, so the location of that path decides.
    exchange.request.path = target;
    state.forgetTarget();
    state.readTarget();
    return undefined;
  }

  #runLocations(server: SelectedServer, state: SnippetState): StepOutcome {
    for (;;) {
      const block = findLocation(server, state);
      if (server.complete(block.settings).isInternal === true && !isRewrittenFor(state))
        return refuse(state, 'snippet-denied', 'the location is internal', { status: 404 });
      const { reply, needsRouting, settings } = this.#run(block, server, state);
      if (reply) return RESPONDED;
      const isRerouted = needsRouting && state.exchange.isBorrowed !== true;
      const outcome = isRerouted ? this.#reroute(state) : this.#checkAccess(block, settings, state);
      if (outcome !== undefined) return outcome;
    }
  }

  #run(block: Block, server: SelectedServer, state: SnippetState): StatementRunner {
    const { uri, args } = state;
    const runner = new StatementRunner(block, state).run();
    runner.settings = server.complete(runner.settings);
    const select = (): void => {
      const target = { uri: state.uri, args: state.args, text: state.target, isRewritten: state.uri !== uri };
      state.run.selected.set(this.#control.key, { settings: runner.settings, state, server, target });
    };
    select();
    if (!runner.reply && hasUnsafePath(state, uri)) runner.reply = { status: 400 };
    const hasNewPath = state.uri !== uri || normalizesPath(runner, state);
    if (runner.reply) sendReply(runner.reply, runner.settings, state);
    else if ((hasNewPath || state.args !== args) && !this.#control.keepsPath) {
      const isPending = hasNewPath && block === server.route && isRewrittenByTargetAlone(runner, uri);
      writeTarget(state, hasNewPath && !isPending, args);
      if (isPending) this.#selectPending({ settings: runner.settings, state, server }, uri);
      else select();
    }
    return runner;
  }

  /** The program's own directives keep the new `$uri`, while every other step still sees `requestedUri`. */
  #selectPending(selection: Omit<Selection, 'target'>, requestedUri: string): void {
    const { settings, state, server } = selection;
    const target = { uri: requestedUri, args: state.args, text: state.target, isRewritten: false };
    state.run.selected.set(this.#control.key, { settings, state, server, target, pendingUri: state.uri });
    state.forgetTarget();
  }

  /** Returns undefined if the rewritten path belongs to the same rule. Another rule applies its own access controls. */
  #reroute(state: SnippetState): StepOutcome | undefined {
    if (this.#control.keepsPath) return CONTINUE;
    const { run } = state;
    if (++run.reroutes > MAX_REROUTES) throw new SnippetFailure('the path is rewritten in a cycle');
    // A policy outside the namespace of the rule belongs to its Gateway or listener.
    run.rewriter = state.namespace === state.exchange.rule?.namespace ? state.namespace : ANY_NAMESPACE;
    run.selected.delete(this.#control.key);
    return state.exchange.reroute() ? RESPONDED : undefined;
  }

  #checkAccess({ isProxied }: Block, settings: BlockSettings, state: SnippetState): StepOutcome {
    const { exchange } = state;
    if (this.#control.keepsPath) return CONTINUE;
    if (settings.isClosed === true)
      return refuse(state, 'snippet-failed', 'a snippet has an unsupported access restriction', {
        status: 503,
        fix: 'Replace the directive that trickster-gateway validate names.',
      });
    if (!isAllowed(settings, exchange))
      return refuse(state, 'ip-denied', 'a snippet denies the client address');
    if (!isProxied && !settings.proxyPass)
      return refuse(state, 'snippet-denied', 'the location of a snippet has no backend', { status: 404 });
    if (settings.proxyPass) HAS_PROXY_PASS.set(exchange, true);
    const { fields } = exchange.request;
    state.requestFields = fields;
    if (settings.inputHeaders) editHeaders(fields, settings.inputHeaders, state);
    // An authentication service must not get the client's value of a header that the snippet has cleared or replaced.
    const claims = STEP_HISTORY.get(exchange)?.claims;
    if (claims && settings.inputHeaders)
      editHeaders(
        claims,
        settings.inputHeaders.map((edit) => ({ ...edit, value: [] })),
        state,
      );
    state.requestFields = fields.toList();
    return CONTINUE;
  }
}

/** Gives the request the path that `rewrite-target` has built. The query keeps the edits of the steps in between. */
export class RewriteTargetControl {
  readonly #snippets: string;

  constructor({ snippets }: NginxRewriteTarget) {
    this.#snippets = snippets;
  }

  admit(exchange: SnippetExchange): StepOutcome {
    const { selected } = SnippetRun.of(exchange);
    const selection = selected.get(this.#snippets);
    if (selection?.pendingUri === undefined) return CONTINUE;
    const { pendingUri: uri, settings, state, server } = selection;
    state.readTarget();
    state.uri = uri;
    writeTarget(state, true, state.args);
    const target = { uri, args: state.args, text: state.target, isRewritten: uri !== selection.target.uri };
    selected.set(this.#snippets, { settings, state, server, target });
    return CONTINUE;
  }
}

/** Applies `proxy_set_header` of the locations that {@link SnippetControl} has selected. */
export class ProxyHeaderControl {
  admit(exchange: SnippetExchange): StepOutcome {
    return failingClosed(exchange, () => {
      this.#setHeaders(exchange);
      const { selected } = SnippetRun.of(exchange);
      if (selected.size > 0) directCache(exchange, selected.values());
      return CONTINUE;
    });
  }

  #setHeaders(exchange: SnippetExchange): void {
    const { states, selected } = SnippetRun.of(exchange);
    const { request } = exchange;
    for (const state of states) {
      state.isAdmitted = true;
      // ingress-nginx writes these two headers from variables, which snippets may set.
      if (!state.variables.has('best_http_host') && !state.variables.has('pass_access_scheme')) continue;
      if (![...selected.values()].some((one) => one.state === state)) continue;
      setAuthority(request, state.variables.get('best_http_host') ?? '');
      const scheme = state.variables.get('pass_access_scheme');
      if (scheme !== undefined) request.fields.set('x-forwarded-proto', toHeaderText(scheme));
    }
    for (const { settings, state } of selected.values()) {
      // Those headers are for that backend alone, so they are set after mirrors have their copy.
      if (settings.proxyPass) continue;
      const { proxyHeaders } = settings;
      if (!proxyHeaders) continue;
      setProxyHeaders(request, proxyHeaders, state);
      noteUrlDerivedHost(proxyHeaders, state);
    }
  }
}

function normalizesPath({ hasBuiltPath }: StatementRunner, { variables }: SnippetState): boolean {
  return hasBuiltPath && variables.has(STRICT_REWRITES);
}

/** Applies the changes that statements have made to the path and to the former `args`. */
function writeTarget(state: SnippetState, hasNewPath: boolean, args: string): void {
  const { request } = state.exchange;
  const path = hasNewPath ? encodePath(state.uri) : request.path.slice(0, request.queryStart);
  const query = state.args === '' ? '' : `?${toTargetText(state.args)}`;
  if (hasNewPath) state.ownPath = path;
  if (state.args !== args) state.ownQuery = query;
  state.target = request.path = path + query;
}

/** Whether the current path belongs to another location than the selected one. */
export function hasLeftLocation({ server, state, target }: Selection): boolean {
  // A state of its own keeps the captures of the selected location.
  const probe = new SnippetState(state.run, state.namespace, state.level);
  probe.uri = target.uri;
  const allowed = findLocation(server, probe);
  probe.readTarget();
  return findLocation(server, probe) !== allowed;
}

/** An `internal` location is open only to the rewrites of its own namespace, or of the Gateway's or listener's owner. */
function isRewrittenFor({ run: { rewriter }, namespace }: SnippetState): boolean {
  return rewriter === ANY_NAMESPACE || rewriter === namespace;
}

function isAllowed({ addresses, methodLimit }: BlockSettings, { request, client }: SnippetExchange): boolean {
  const rules =
    methodLimit && !methodLimit.methods.includes(request.method) ? methodLimit.addresses : addresses;
  return !rules || allowsAddress(rules, client.address);
}

function refuse({ exchange }: SnippetState, ...refusal: Parameters<SnippetExchange['refuse']>): StepOutcome {
  exchange.refuse(...refusal);
  return RESPONDED;
}

export function failingClosed(exchange: SnippetExchange, run: () => StepOutcome): StepOutcome {
  try {
    return run();
  } catch (error) {
    if (error instanceof CpuLimitExceeded) throw error;
    exchange.refuse('snippet-failed', `a snippet failed: ${messageOf(error)}`);
    return RESPONDED;
  }
}

/** If the snippet itself has rewritten the path, the request gets the result at once, like that of any `rewrite`. */
function isRewrittenByTargetAlone(runner: StatementRunner, requestedUri: string): boolean {
  return runner.uriBeforeTarget === requestedUri && !runner.needsRouting;
}

function hasUnsafePath({ uri }: SnippetState, requestedUri: string): boolean {
  return uri !== requestedUri && isUnsafeRewrite(uri, requestedUri);
}
