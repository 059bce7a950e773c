import {
  compileSearch,
  type PatternMatch,
  type Search,
} from '../../../shared/formats/regex/metered-regex.js';
import type { TrustLevel } from '../../../shared/ir/request-order.js';
import {
  type AddressRule,
  type Block,
  type BlockSettings,
  isReadOnly,
  type Location,
  type ServerBlock,
  type Template,
  type VariableMap,
} from '../../../shared/ir/snippet.js';
import { cpuMeter } from '../../../shared/util/cpu-meter.js';
import type { SnippetExchange } from '../../pipeline/exchange/exchange.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import { allowsAddress } from './address-rules.js';
import { decodeUri } from './uri-text.js';
import { readVariable, type VariableSources } from './variables.js';
import { Slot } from '../../pipeline/exchange/slot.js';
import { STEP_HISTORY } from '../../pipeline/exchange/steps/step-history.js';

/** Longer values are an error, so that repeating `set $a $a$a` cannot exhaust memory. */
const MAX_VALUE_BYTES = 128 * 1024;
/** The charge for one step of the interpreter. A step may scan all headers, so the clock is read after a few of them. */
const STEP_COST = 10_000;
/** Patterns are compiled by the first request that needs them, which gets this much more CPU time for it. */
const COMPILE = { msEach: 1, maxPatterns: 500 };

/** A snippet cannot finish for this request. The request gets 500. */
export class SnippetFailure extends Error {}

/** The server of a program that matches the host of a request. */
export interface SelectedServer extends Pick<ServerBlock, 'body' | 'named'> {
  /** Equal for servers with the same statements. */
  readonly identity: string;
  /** Those of the server block, then the paths of the route. */
  readonly locations: readonly Location[];
  readonly route: Block;
  /** Whether the program or the server has a variable for a header of the backend's response. */
  readonly readsReceived: boolean;
  /** Adds the settings of the server to those of one of its blocks. */
  readonly complete: (settings: BlockSettings) => BlockSettings;
}

/** The block that a program has selected for a request. */
export interface Selection {
  readonly settings: BlockSettings;
  readonly state: SnippetState;
  readonly server: SelectedServer;
  /** The path and query after the statements, and whether one of them has changed the path. */
  readonly target: RequestTarget;
  /** The path that `rewrite-target` has built. Neither the request nor `target` has it yet. */
  readonly pendingUri?: string;
}

export interface RequestTarget {
  readonly uri: string;
  readonly args: string;
  /** As they would be sent. */
  readonly text: string;
  readonly isRewritten: boolean;
}

export const SNIPPET_RUN = new Slot<SnippetRun>();

/** The part of a program that has a pattern, such as a condition. The compiled pattern lives as long as that part. */
type PatternOwner = object;

const searches = new WeakMap<PatternOwner, Search>();

/** What the snippets of one request have in common, whoever owns them. It survives a `rewrite` that leads to another rule. */
export class SnippetRun {
  readonly exchange: SnippetExchange;
  readonly authority: string;
  /** How often a rewritten path was routed again. */
  reroutes = 0;
  /** The namespace whose `internal` locations the last of these may reach. */
  rewriter: string | undefined = undefined;
  /** The settings that each snippet control has selected, by its key. */
  readonly selected = new Map<string, Selection>();
  readonly states: SnippetState[] = [];
  #compiled = 0;

  private constructor(exchange: SnippetExchange) {
    this.exchange = exchange;
    this.authority = exchange.request.authority;
  }

  static of(exchange: SnippetExchange): SnippetRun {
    let run = SNIPPET_RUN.get(exchange);
    if (!run) {
      run = new SnippetRun(exchange);
      SNIPPET_RUN.set(exchange, run);
    }
    return run;
  }

  /** The state for the control with this key, `kind/namespace/name`, at the trust level of the running step. */
  stateOf(key: string): SnippetState {
    const start = key.indexOf('/') + 1;
    const end = key.indexOf('/', start);
    const namespace = start === 0 ? '' : key.slice(start, end < 0 ? undefined : end);
    const state = this.#stateIn(namespace, this.exchange.credentials?.level ?? 'route');
    state.readTarget();
    // An earlier snippet of the namespace has left its copy of the headers, which an Early step has edited since.
    const { request } = this.exchange;
    const history = STEP_HISTORY.get(this.exchange);
    if (history && history.earlyUndos !== state.earlyEdits) {
      if (history.earlyUndos.length > 0) state.requestFields = request.fields;
      state.earlyEdits = history.earlyUndos;
    }
    return state;
  }

  /** Copies the variables of another run that this one has not set. */
  adoptVariables({ states }: SnippetRun): void {
    for (const { namespace, level, variables } of states) {
      const own = this.#stateIn(namespace, level).variables;
      for (const [name, value] of variables) if (!own.has(name)) own.set(name, value);
    }
  }

  #stateIn(namespace: string, level: TrustLevel): SnippetState {
    let state = this.states.find((one) => one.namespace === namespace && one.level === level);
    if (!state) {
      state = new SnippetState(this, namespace, level);
      this.states.push(state);
    }
    return state;
  }

  /** Finds a pattern anywhere in a text. `owner` keeps the compiled pattern. */
  search(owner: PatternOwner, pattern: string, text: string): PatternMatch | undefined {
    cpuMeter.charge(STEP_COST);
    let search = searches.get(owner);
    if (!search) {
      if (this.#compiled++ < COMPILE.maxPatterns) this.exchange.cpuMs -= COMPILE.msEach;
      search = compileSearch(pattern);
      searches.set(owner, search);
    }
    return search(text);
  }
}

/** The variables of one request. Each namespace and trust level has its own, so that no owner reads or sets another's. */
export class SnippetState implements VariableSources {
  readonly run: SnippetRun;
  readonly exchange: SnippetExchange;
  readonly authority: string;
  readonly namespace: string;
  readonly level: TrustLevel;
  uri = '';
  args = '';
  /** The request target that `uri` and `args` stand for. */
  target = '';
  /** The path, and the query with its `?`, that the statements have written. Undefined if they have not changed it. */
  ownPath: string | undefined = undefined;
  ownQuery: string | undefined = undefined;
  requestFields: Fields;
  /** Identifies the edits of Early steps that `requestFields` includes. */
  earlyEdits: unknown = undefined;
  isAdmitted = false;
  response: VariableSources['response'] = undefined;
  /** The backend's headers, if `proxy_hide_header` has removed some. */
  received: Fields | undefined = undefined;
  /** A program that has run may read the backend's headers, so they must be kept from edits. */
  readsReceived = false;
  maps: readonly VariableMap[] = [];
  /** The server snippets that have run. */
  readonly finishedServers: string[] = [];
  readonly variables = new Map<string, string>();
  #groups: readonly string[] | undefined = undefined;

  constructor(run: SnippetRun, namespace: string, level: TrustLevel) {
    this.run = run;
    this.exchange = run.exchange;
    this.authority = run.authority;
    this.namespace = namespace;
    this.level = level;
    this.requestFields = run.exchange.request.fields;
  }

  /** Takes over a request target that another owner has changed. */
  readTarget(): void {
    const { path, queryStart } = this.exchange.request;
    if (path === this.target) return;
    this.target = path;
    this.uri = decodeUri(path.slice(0, queryStart));
    this.args = path.slice(queryStart + 1);
  }

  /** Makes the next snippet start from the request's target, although `uri` has moved on. */
  forgetTarget(): void {
    this.target = '';
  }

  /** Counts one step of the interpreter towards the CPU limit of the request. */
  charge(): void {
    cpuMeter.charge(STEP_COST);
  }

  get(name: string): string {
    this.charge();
    if (name.length === 1 && name >= '0' && name <= '9') return this.#group(name);
    if (name === 'server_name') return this.#serverName(name);
    if (isReadOnly(name)) return readVariable(name, this);
    return this.variables.get(name) ?? this.#mapped(name) ?? readVariable(name, this);
  }

  set(name: string, value: string): void {
    if (name === 'args') this.args = value;
    else this.variables.set(name, value);
  }

  /** `encode` is applied to the numbered groups. */
  expand(template: Template, encode?: (text: string) => string): string {
    this.charge();
    let text = '';
    for (const part of template) {
      if (typeof part === 'string') text += part;
      else
        text +=
          encode && /^\d$/.test(part.variable) ? encode(this.get(part.variable)) : this.get(part.variable);
      if (text.length > MAX_VALUE_BYTES)
        throw new SnippetFailure(`a value is longer than ${MAX_VALUE_BYTES} bytes`);
    }
    return text;
  }

  /** Searches a text and makes the groups of a match available as variables. `owner` keeps the compiled pattern. */
  matches(owner: PatternOwner, pattern: string, text: string): boolean {
    const match = this.run.search(owner, pattern, text);
    if (!match) return false;
    this.#groups = match.groups;
    match.names.forEach((group, name) => this.variables.set(name.toLowerCase(), match.groups[group] ?? ''));
    return true;
  }

  /** Until a directive has matched, the groups are those of the rule's path, which is a location to nginx. */
  #group(digit: string): string {
    if (this.#groups) return this.#groups[Number(digit)] ?? '';
    const { route, routedPath } = this.exchange;
    return route?.pattern?.capture(decodeUri(routedPath.split('?', 1)[0] ?? ''))(digit) ?? '';
  }

  /** The main host of an alias comes from a map. */
  #serverName(name: string): string {
    const main = this.variables.get(name) ?? this.#mapped(name) ?? '';
    return main === '' ? readVariable(name, this) : main;
  }

  #isAmong(rules: readonly AddressRule[], address: string): boolean {
    this.charge();
    return allowsAddress(rules, address);
  }

  /** As in nginx, a map is evaluated once for each request. */
  #mapped(name: string): string | undefined {
    const map = this.maps.find(({ variable }) => variable === name);
    if (!map) return undefined;
    // A map that depends on itself reads an empty value.
    this.variables.set(name, '');
    const source = this.expand(map.source);
    const folded = source.toLowerCase();
    const entry =
      map.exact.find(([key]) => key === folded) ??
      map.networks?.find(([rules]) => this.#isAmong(rules, source)) ??
      map.patterns.find((candidate) => source !== '' && this.matches(candidate, candidate[0], source));
    const value = this.expand(entry?.[1] ?? map.fallback);
    this.variables.set(name, value);
    return value;
  }
}
