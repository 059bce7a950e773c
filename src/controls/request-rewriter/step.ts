import { parameterNameOf, parameterValueOf } from '../../shared/formats/http/query-decoding.js';
import { escapeHighBytes } from '../../shared/formats/http/paths.js';
import type { CompiledControl, ControlStep } from '../../engine/pipeline/access/compiled-control.js';
import type { Captures } from '../../engine/pipeline/exchange/route/path-captures.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../../engine/pipeline/exchange/steps/step-outcome.js';
import type { StepExchange } from '../../engine/pipeline/exchange/exchange.js';
import { removeEverySpelling } from '../../engine/pipeline/exchange/message/field-spellings.js';
import type { RequestHead } from '../../engine/pipeline/exchange/message/heads.js';
import { toFieldValue, toPathLiteral, toQueryLiteral } from '../../engine/pipeline/filters/literal.js';
import {
  instructionProblem,
  type RewriteInstruction,
} from '../../shared/formats/http/rewrite-instruction.js';
import { headersRewrittenBy, type Rewriter } from './config.js';
import { Template } from './template.js';
import {
  hasUrlDerivedAuthority,
  URL_DERIVED_AUTHORITY,
} from '../../engine/pipeline/exchange/sent-authority.js';
import { noteUrlDerivedRewrite } from '../../engine/cache/keys/cache-keys.js';
import { parseReplacement, rewriteTarget } from '../../shared/formats/http/rewrite-target.js';
import { createsParentSegment } from '../../shared/formats/http/path-readings.js';
import { HAS_PROXY_PASS } from '../../engine/pipeline/exchange/steps/step-slots.js';

/** Edits query parameters in place. Untouched parameters stay as they were sent. */
class QueryEdit {
  readonly #parts: string[];

  /** @param query without `?` */
  constructor(query: string) {
    this.#parts = query === '' ? [] : query.split('&');
  }

  /** Leaves one parameter with this name, at the position of the first. */
  set(name: string, value: string): void {
    const at = this.#parts.findIndex((part) => parameterNameOf(part) === name);
    const pair = `${encode(name)}=${encode(value)}`;
    if (at < 0) this.#parts.push(pair);
    else {
      this.delete(name);
      this.#parts.splice(at, 0, pair);
    }
  }

  append(name: string, value: string): void {
    this.#parts.push(`${encode(name)}=${encode(value)}`);
  }

  delete(name: string): void {
    const kept = this.#parts.filter((part) => parameterNameOf(part) !== name);
    this.#parts.splice(0, Infinity, ...kept);
  }

  replace(name: string, search: string, replacement: string): void {
    for (const [at, part] of this.#parts.entries()) {
      if (parameterNameOf(part) !== name) continue;
      const value = parameterValueOf(part);
      this.#parts[at] = `${encode(name)}=${encode(value.replaceAll(search, () => replacement))}`;
    }
  }

  toString(): string {
    return this.#parts.join('&');
  }
}

function encode(text: string): string {
  return encodeURIComponent(text.toWellFormed());
}

type Edit = (request: RequestHead, exchange: StepExchange, captures?: Captures) => void;

/** Changes requests by the instructions of a rewriter, one after the other. */
export class RequestRewriter implements CompiledControl {
  readonly editedHeaders: readonly string[] | undefined;
  readonly replacedHeaders: readonly string[];
  readonly #edits: readonly Edit[];
  /** The literal texts that the instructions write into the path. */
  readonly #pathTexts: readonly string[];
  /** The instructions change the query, and use no part of the request but its URL for that. */
  readonly #derivesQueryFromUrl: boolean;

  constructor({ instructions }: Pick<Rewriter, 'instructions'>) {
    this.#edits = instructions.map(compile);
    this.#pathTexts = instructions
      .filter(([what]) => what === 'path')
      .flatMap(([, how, first = '', second = '']) =>
        how === 'replace' ? second : first.split(/\$(?:\d|\{\w+\})/),
      );
    this.editedHeaders = headersRewrittenBy({ instructions });
    this.replacedHeaders = instructions.flatMap(([what, how = '', name = '']) =>
      what === 'header' && ['set', 'expand', 'delete'].includes(how) ? name.toLowerCase() : [],
    );
    const ofTarget = instructions.filter(([what = '']) => /^(path|params?)$/.test(what)).join();
    this.#derivesQueryFromUrl =
      /param|\?/.test(ofTarget) && !/\$\{(client_ip|request_id|host)\}/.test(ofTarget);
  }

  admit(exchange: StepExchange): StepOutcome {
    const before = this.#derivesQueryFromUrl ? exchange.request.path : undefined;
    const isHostDerived = hasUrlDerivedAuthority(exchange);
    if (this.apply(exchange) === RESPONDED) return RESPONDED;
    // The instructions for the host use only their own words and the previous host.
    if (isHostDerived && !hasUrlDerivedAuthority(exchange))
      URL_DERIVED_AUTHORITY.set(exchange, exchange.request.authority);
    if (before !== undefined) noteUrlDerivedRewrite(exchange, before);
    return CONTINUE;
  }

  /** Edits the request, and refuses it if the new path would leave the directory that the instructions name. */
  apply(exchange: StepExchange, captures?: Captures): StepOutcome {
    const { path } = exchange.request;
    this.edit(exchange, captures);
    const rewritten = exchange.request.path;
    if (rewritten === path || !createsParentSegment(rewritten, [path, ...this.#pathTexts])) return CONTINUE;
    exchange.refuse('ambiguous-path', 'the rewritten path has a ".." segment');
    return RESPONDED;
  }

  /** Templates use `captures`, or else the groups captured by the rule's path. */
  edit(exchange: StepExchange, captures?: Captures): void {
    for (const edit of this.#edits) edit(exchange.request, exchange, captures);
  }
}

function compile(instruction: RewriteInstruction): Edit {
  const problem = instructionProblem(instruction);
  if (problem !== undefined) throw new Error(problem);
  const [what = '', how = '', ...words] = instruction;
  switch (what) {
    case 'header':
      return headerEdit(how, words);
    case 'path':
      return forOwnBackends(pathEdit(how, words));
    case 'param':
      return queryEdit(how, words);
    case 'params':
      return (request) => {
        setQuery(request, changed(queryOf(request), how, words));
      };
    case 'method':
      return (request) => {
        request.method = words[0] ?? '';
      };
    case 'scheme':
      return (request) => {
        request.scheme = words[0] === 'https' ? 'https' : 'http';
      };
    default:
      return authorityEdit(what, how, words);
  }
}

/** `set` returns the first word, `replace` replaces the first word with the second, and `delete` leaves nothing. */
function changed(text: string, how: string, [first = '', second = '']: readonly string[]): string {
  if (how === 'delete') return '';
  // Uses a function, because `$&` has a special meaning in a replacement string.
  return how === 'set' ? first : text.replaceAll(first, () => second);
}

/** Rewriters must not change framing or connection-specific headers. */
const UNTOUCHED = new Set(['connection', 'content-length', 'te', 'trailer', 'transfer-encoding', 'upgrade']);

function headerEdit(how: string, [header = '', ...words]: readonly string[]): Edit {
  const name = header.toLowerCase();
  if (name === 'host') return authorityEdit('host', how, words);
  if (UNTOUCHED.has(name)) throw new Error(`the header ${name} cannot be changed`);
  const [first = '', second = ''] = words.map(toFieldValue);
  if (how === 'expand') return expandHeader(name, first);
  return ({ fields }) => {
    if (how === 'append') {
      fields.set(name, [...fields.getAll(name), first].join(', '));
      return;
    }
    const values = how === 'replace' ? fields.getAll(name) : undefined;
    removeEverySpelling(fields, name);
    if (how === 'set') fields.add(name, first);
    else if (values && values.length > 0)
      fields.add(
        name,
        values.join(', ').replaceAll(first, () => second),
      );
  };
}

function expandHeader(name: string, text: string): Edit {
  const template = new Template(text);
  return ({ fields }, exchange, captures) => {
    const value = template.expand(exchange, captures);
    if (value === undefined) return;
    removeEverySpelling(fields, name);
    fields.add(name, value);
  };
}

/** The request's query string is kept, after that of the template. */
function expandPath(text: string): Edit {
  const replacement = parseReplacement(text, (part) => new Template(part));
  return (request, exchange, captures) => {
    if (!captures && !exchange.route?.pattern) return;
    const { path, query } = rewriteTarget(
      replacement,
      queryOf(request),
      (template) => template.expand(exchange, captures) ?? '',
    );
    request.path = toPathLiteral(path) || '/';
    setQuery(request, query);
  };
}

function forOwnBackends(edit: Edit): Edit {
  return (request, exchange, captures) => {
    if (HAS_PROXY_PASS.get(exchange) !== true) edit(request, exchange, captures);
  };
}

function pathEdit(how: string, words: readonly string[]): Edit {
  const [first = '', second = ''] = words;
  if (how === 'expand') return expandPath(first);
  const position = how === 'set' ? words[1] : words[2];
  const edit = (text: string): string => changed(text, how, [first, second]);
  return (request) => {
    const { path, queryStart } = request;
    if (path === '*') return;
    const own = path.slice(0, queryStart);
    let result: string;
    if (position === undefined) result = edit(own);
    else {
      const segments = own.split('/');
      const at = Number(position) + 1;
      // There is nothing at the position, so nothing is changed.
      if (at >= segments.length) return;
      segments[at] = edit(segments[at] ?? '');
      result = segments.join('/');
    }
    const literal = toPathLiteral(result);
    request.path = (literal === '' ? '/' : literal) + path.slice(queryStart);
  };
}

function queryEdit(how: string, [name = '', first = '', second = '']: readonly string[]): Edit {
  return (request) => {
    const query = new QueryEdit(queryOf(request));
    if (how === 'set') query.set(name, first);
    else if (how === 'append') query.append(name, first);
    else if (how === 'delete') query.delete(name);
    else query.replace(name, first, second);
    setQuery(request, query.toString());
  };
}

function queryOf({ path, queryStart }: RequestHead): string {
  return escapeHighBytes(path.slice(queryStart + 1));
}

function setQuery(request: RequestHead, query: string): void {
  if (request.path === '*') return;
  const path = request.path.slice(0, request.queryStart);
  request.path = query === '' ? path : `${path}?${toQueryLiteral(query)}`;
}

/** Edits `host` (with its port), `hostname` or `port`. */
function authorityEdit(what: string, how: string, words: readonly string[]): Edit {
  return (request) => {
    const [, name = '', port = ''] = /^(.*?)(?::(\d*))?$/.exec(request.authority) ?? [];
    if (what === 'host') request.authority = changed(request.authority, how, words);
    else if (what === 'hostname') request.authority = joined(changed(name, how, words), port);
    else request.authority = joined(name, changed(port, how, words));
  };
}

function joined(name: string, port: string): string {
  return port === '' ? name : `${name}:${port}`;
}

export const requestRewriterStep: ControlStep<Rewriter> = {
  compile: (control) => new RequestRewriter(control),
};
