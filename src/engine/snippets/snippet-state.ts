import type { BlockSettings, Template, VariableMap } from '../../shared/ir/snippet.js';
import type { Exchange } from '../exchange/exchange.js';
import type { Fields } from '../exchange/message/fields.js';
import { search } from './search-pattern.js';
import { decodeUri } from './uri-text.js';
import { readVariable, type VariableSources } from './variables.js';

/** Longer values are an error, so that repeating `set $a $a$a` cannot exhaust memory. */
const MAX_VALUE_BYTES = 128 * 1024;

/** The sum of pattern length times text length, over all regular expressions that run for one request. */
const MAX_MATCHING_WORK = 20_000_000;

/** A snippet cannot finish for this request. The request gets 500. */
export class SnippetFailure extends Error {}

const states = new WeakMap<Exchange, SnippetState>();

/** The snippet state of one request. It survives a `rewrite` that leads to another rule. */
export class SnippetState implements VariableSources {
  readonly exchange: Exchange;
  readonly authority: string;
  uri: string;
  args: string;
  requestFields: Fields;
  isAdmitted = false;
  response: VariableSources['response'] = undefined;
  maps: readonly VariableMap[] = [];
  /** How often a rewritten path was routed again. */
  reroutes = 0;
  /** The settings that each snippet control has selected, by its key. */
  readonly selected = new Map<string, BlockSettings>();
  /** The server snippets that have run. */
  readonly finishedServers = new Set<string>();
  readonly variables = new Map<string, string>();
  #groups: readonly string[] = [];
  #matchingWork = 0;

  private constructor(exchange: Exchange) {
    const { path, queryStart, fields } = exchange.request;
    this.exchange = exchange;
    this.authority = exchange.request.authority;
    this.uri = decodeUri(path.slice(0, queryStart));
    this.args = path.slice(queryStart + 1);
    this.requestFields = fields;
  }

  static of(exchange: Exchange): SnippetState {
    let state = states.get(exchange);
    if (!state) {
      state = new SnippetState(exchange);
      states.set(exchange, state);
    }
    return state;
  }

  get(name: string): string {
    if (name.length === 1 && name >= '0' && name <= '9') return this.#groups[Number(name)] ?? '';
    return this.variables.get(name) ?? this.#mapped(name) ?? readVariable(name, this);
  }

  set(name: string, value: string): void {
    if (name === 'args') this.args = value;
    else this.variables.set(name, value);
  }

  /** `encode` is applied to the numbered groups. */
  expand(template: Template, encode?: (text: string) => string): string {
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
  matches(owner: object, pattern: string, text: string): boolean {
    this.#matchingWork += pattern.length * text.length;
    if (this.#matchingWork > MAX_MATCHING_WORK)
      throw new SnippetFailure('its regular expressions take too long');
    const match = search(owner, pattern, text);
    if (!match) return false;
    this.#groups = match.groups;
    for (const [name, group] of match.names)
      this.variables.set(name.toLowerCase(), match.groups[group] ?? '');
    return true;
  }

  /** As in nginx, a map is evaluated once for each request. */
  #mapped(name: string): string | undefined {
    const map = this.maps.find(({ variable }) => variable === name);
    if (!map) return undefined;
    // A map that depends on itself reads an empty value.
    this.variables.set(name, '');
    const source = this.expand(map.source);
    const entry =
      map.exact.find(([key]) => key === source.toLowerCase()) ??
      map.patterns.find((candidate) => source !== '' && this.matches(candidate, candidate[0], source));
    const value = this.expand(entry?.[1] ?? map.fallback);
    this.variables.set(name, value);
    return value;
  }
}
