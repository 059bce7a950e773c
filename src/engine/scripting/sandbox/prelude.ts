/**
 * The API of filters, as JavaScript that runs inside the interpreter. A filter can tamper with it, so it enforces nothing:
 * every safeguard is in `filter-call.ts`.
 */

/** What the prelude may ask of the host. */
export const OPERATION = {
  // Add REQUEST_HEADERS or RESPONSE_HEADERS to these five.
  get: 0,
  list: 1,
  set: 2,
  append: 3,
  delete: 4,
  read: 16,
  setTarget: 17,
  setBackend: 18,
  addKey: 19,
  setKeyUrl: 20,
  bypass: 21,
  respond: 22,
  setTtl: 23,
  addTag: 24,
  getState: 25,
  setState: 26,
  digest: 27,
  equals: 28,
  base64: 29,
  log: 30,
  settings: 31,
  declare: 32,
} as const;
export const REQUEST_HEADERS = 0;
export const RESPONSE_HEADERS = 8;

const O = OPERATION;

/** Evaluates to `host => exports => hookName => function`. */
export const PRELUDE = String.raw`(host) => {
'use strict';
const check = (problem) => { if (problem !== undefined) throw new TypeError(problem); };
const read = (name) => host(${O.read}, name);
const text = (value) => typeof value === 'string' ? value : String(value);

// The value of an identity header counts as read only when it is used, so a loop over the names does not depend on it.
const watched = (headers, name, value) => Object.defineProperty([name], 1, {
  enumerable: true, configurable: true, get() { headers.get(name); return value; }, set(other) { value = other; },
});

class Pairs {
  *entries() { for (const [name, value, mark] of this._list()) yield mark === true ? watched(this, name, value) : [name, value]; }
  *keys() { for (const pair of this._list()) yield pair[0]; }
  *values() { for (const pair of this) yield pair[1]; }
  forEach(visit) { for (const [name, value] of this) visit(value, name, this); }
  [Symbol.iterator]() { return this.entries(); }
  has(name) { return this.get(name) !== null; }
}
const pairsOf = (init) => init[Symbol.iterator] ? init : Object.entries(init);
const valuesOf = (list, name) => list.filter((pair) => pair[0] === name).map((pair) => pair[1]);

class Headers extends Pairs {
  #pairs = [];
  constructor(init) { super(); if (init) for (const [name, value] of pairsOf(init)) this.append(name, value); }
  _list() { return this.#pairs; }
  get(name) {
    const values = valuesOf(this.#pairs, text(name).toLowerCase());
    return values.length === 0 ? null : values.join(', ');
  }
  getSetCookie() { return valuesOf(this._list(), 'set-cookie'); }
  append(name, value) { this.#pairs.push([text(name).toLowerCase(), text(value)]); }
  delete(name) { this.#pairs = this.#pairs.filter((pair) => pair[0] !== text(name).toLowerCase()); }
  set(name, value) { this.delete(name); this.append(name, value); }
}

const messageHeaders = (base) => Object.assign(new Headers(), {
  _list: () => JSON.parse(host(base + ${O.list})),
  get: (name) => host(base + ${O.get}, text(name)) ?? null,
  set(name, value) { check(host(base + ${O.set}, text(name), text(value))); },
  append(name, value) { check(host(base + ${O.append}, text(name), text(value))); },
  delete(name) { check(host(base + ${O.delete}, text(name))); },
});

const decode = (part) => {
  const spaced = part.replaceAll('+', ' ');
  try { return decodeURIComponent(spaced); } catch { return spaced; }
};
const encode = (part) => encodeURIComponent(part.toWellFormed());
const pairOf = (name, value) => [text(name), text(value), encode(text(name)) + '=' + encode(text(value))];

// A pair also keeps its text, so that parameters that a filter leaves alone reach the backend unchanged.
class URLSearchParams extends Pairs {
  #own = ''; #parsed = ''; #pairs = [];
  _url = undefined;
  constructor(init = '') {
    super();
    if (typeof init === 'string') this.#own = init.startsWith('?') ? init.slice(1) : init;
    else this.#store(Array.from(pairsOf(init), ([name, value]) => pairOf(name, value)));
  }
  toString() { return this._url ? this._url.search.slice(1) : this.#own; }
  _list() {
    const query = this.toString();
    if (query !== this.#parsed) {
      this.#parsed = query;
      this.#pairs = query.split('&').filter((part) => part !== '').map((part) => {
        const at = part.indexOf('=');
        return at < 0 ? [decode(part), '', part] : [decode(part.slice(0, at)), decode(part.slice(at + 1)), part];
      });
    }
    return this.#pairs;
  }
  #store(pairs) {
    const query = pairs.map((pair) => pair[2]).join('&');
    if (this._url) this._url.search = query; else this.#own = query;
  }
  get size() { return this._list().length; }
  get(name) { return this.getAll(name)[0] ?? null; }
  getAll(name) { return valuesOf(this._list(), text(name)); }
  append(name, value) { this.#store([...this._list(), pairOf(name, value)]); }
  delete(name) { if (this.has(name)) this.#store(this._list().filter((pair) => pair[0] !== text(name))); }
  set(name, value) {
    const pair = pairOf(name, value), all = this._list(), at = all.findIndex((one) => one[0] === pair[0]);
    this.#store(all.filter((one) => one[0] !== pair[0]).toSpliced(at < 0 ? all.length : at, 0, pair));
  }
  sort() { this.#store(this._list().toSorted((a, b) => a[0] < b[0] ? -1 : a[0] > b[0] ? 1 : 0)); }
}

const escaped = (part, unsafe) => part.replace(unsafe, encode);
const pathOf = (path) => {
  const segments = [], parts = escaped(path, /[^!-~]+|["#<>?]/g).replace(/^\//, '').split('/');
  parts.forEach((part, index) => {
    if (part === '..') segments.pop();
    if (part !== '.' && part !== '..') segments.push(part);
    else if (index === parts.length - 1) segments.push('');
  });
  return '/' + segments.join('/');
};
const prefixed = (mark, part) => part === '' || part === mark ? '' : part.startsWith(mark) ? part : mark + part;
const ABSOLUTE = /^([a-z][a-z0-9+.-]*:)\/\/([^/\\?#@\s]+)(\/[^?#]*)?(\?[^#]*)?(#.*)?$/i;

class URL {
  constructor(input, base) {
    let href = text(input);
    if (base !== undefined && !/^[a-z][a-z0-9+.-]*:/i.test(href)) {
      const { protocol, origin, pathname, search } = new URL(base);
      if (href.startsWith('//')) href = protocol + href;
      else if (href.startsWith('/')) href = origin + href;
      else if (href.startsWith('?')) href = origin + pathname + href;
      else if (href === '' || href.startsWith('#')) href = origin + pathname + search + href;
      else href = origin + pathname.slice(0, pathname.lastIndexOf('/') + 1) + href;
    }
    const [, protocol, authority, path = '', search = '', hash = ''] = ABSOLUTE.exec(href) ?? [];
    if (!protocol) throw new TypeError('Invalid URL');
    this.protocol = protocol.toLowerCase();
    this.host = authority.toLowerCase();
    this.pathname = path;
    this.search = search;
    this.hash = prefixed('#', hash);
  }
  static canParse(input, base) { try { new URL(input, base); return true; } catch { return false; } }
  get hostname() { return this.host.replace(/:\d*$/, ''); }
  set hostname(name) { this.host = text(name) + prefixed(':', this.port); }
  get port() { return /:(\d+)$/.exec(this.host)?.[1] ?? ''; }
  set port(port) { this.host = this.hostname + prefixed(':', text(port)); }
  get pathname() { return this._path; }
  set pathname(path) { this._path = pathOf(text(path)); }
  get search() { return this._search; }
  set search(query) { this._search = prefixed('?', escaped(text(query), /[^!-~]+|["#<>]/g)); }
  get searchParams() { const all = new URLSearchParams(); all._url = this; return all; }
  get origin() { return this.protocol + '//' + this.host; }
  get href() { return this.origin + this.pathname + this.search + this.hash; }
  toString() { return this.href; }
  toJSON() { return this.href; }
}

const fixed = (name) => () => { throw new TypeError('a filter cannot change the ' + name + ' of the request'); };
const url = Object.create(URL.prototype, {
  protocol: { get: () => read('protocol'), set: fixed('scheme') },
  host: { get: () => read('host'), set: fixed('host') },
  hash: { value: '' },
  _path: { get: () => read('path'), set(path) { check(host(${O.setTarget}, path, read('search'))); } },
  _search: { get: () => read('search'), set(search) { check(host(${O.setTarget}, read('path'), search)); } },
});
Object.defineProperty(url, 'searchParams', { value: url.searchParams });

class Response {
  constructor(body, { status = 200, headers } = {}) {
    this.body = text(body ?? '');
    this.status = status;
    this.headers = new Headers(headers);
  }
  static redirect(location, status = 302) {
    if (![301, 302, 303, 307, 308].includes(status)) throw new RangeError(status + ' is not a redirect status');
    return new Response('', { status, headers: { location } });
  }
  static json(value, init) {
    const response = new Response(JSON.stringify(value), init);
    if (!response.headers.has('content-type')) response.headers.set('content-type', 'application/json');
    return response;
  }
}

const request = Object.freeze({
  url,
  headers: messageHeaders(${REQUEST_HEADERS}),
  cookies: Object.freeze({ get: (name) => host(${O.read}, 'cookie', text(name)) ?? null }),
  client: Object.freeze({ get address() { return read('address'); } }),
  cache: Object.freeze({
    addKey(value) { check(host(${O.addKey}, text(value))); },
    setUrl(input) {
      // A path that a client has sent may begin with two slashes.
      const href = text(input), key = input === url ? url : new URL(href.startsWith('/') ? url.origin + href : href, url);
      if (key.origin !== url.origin) throw new TypeError('the URL of the cache key must have the origin of the request');
      check(host(${O.setKeyUrl}, key.pathname, key.search));
    },
    bypass() { check(host(${O.bypass})); },
  }),
  state: Object.freeze({
    get: (name) => JSON.parse(host(${O.getState}, text(name)) ?? 'null'),
    set(name, value) { check(host(${O.setState}, text(name), JSON.stringify(value) ?? 'null')); },
  }),
  get method() { return read('method'); },
  get user() {
    const name = read('user');
    return name === undefined ? null : { name, claim: (claim) => host(${O.read}, 'claim', text(claim)) ?? null };
  },
  get backends() { return JSON.parse(read('backends')); },
  get backend() { return read('backend') ?? null; },
  set backend(name) { check(host(${O.setBackend}, text(name))); },
});

const response = Object.freeze({
  headers: messageHeaders(${RESPONSE_HEADERS}),
  cache: Object.freeze({
    get isPrivate() { return read('private') !== undefined; },
    setTtl(seconds) { check(host(${O.setTtl}, text(seconds))); },
    addTag(tag) { check(host(${O.addTag}, text(tag))); },
  }),
  get status() { return Number(read('status')); },
});

const encoded = (result) => { if (result === undefined) throw new TypeError('invalid encoding or input'); return result; };
const digest = (data, encoding, key) => encoded(host(${O.digest}, text(data), JSON.stringify({ encoding, key })));
const convert = (way) => (data) => JSON.parse(encoded(host(${O.base64}, way, text(data))));
const logger = (level) => (...values) => {
  const shown = values.map((one) => typeof one === 'object' && !(one instanceof Error) ? JSON.stringify(one) : String(one));
  host(${O.log}, level, shown.join(' '));
};
const settings = JSON.parse(host(${O.settings}));
const tableOf = (values) => Object.freeze(Object.assign(Object.create(null), values));
Object.assign(globalThis, {
  Headers, Response, URL, URLSearchParams,
  parameters: tableOf(settings.parameters),
  secrets: tableOf(settings.secrets),
  console: { log: logger('info'), warn: logger('warn'), error: logger('warn') },
  crypto: {
    sha256: (data, encoding = 'hex') => digest(data, encoding),
    hmacSha256(key, data, encoding = 'hex') {
      if (typeof key !== 'string' || key === '') throw new TypeError('the HMAC key is missing or empty');
      return digest(data, encoding, key);
    },
    timingSafeEqual: (a, b) => typeof a === 'string' && typeof b === 'string' && host(${O.equals}, a, b) !== undefined,
  },
  base64: { encode: convert('base64'), encodeUrl: convert('base64url'), decode: convert('decode') },
});

const unexpected = (name, result, expected) => {
  throw new TypeError(name + (result instanceof Promise ? ' must not be async' : ' must return ' + expected));
};
const respond = (result) => {
  if (!(result instanceof Response)) unexpected('onRequest', result, 'a Response or nothing');
  check(host(${O.respond}, text(result.status), result.body));
  for (const [name, value] of result.headers) response.headers.append(name, value);
};
return (exports) => {
  if (exports instanceof Promise) throw new SyntaxError('a filter must not use await');
  for (const name of Object.keys(exports)) {
    if (!/^on[A-Z]|^default$/.test(name)) continue;
    check(host(${O.declare}, name));
    if (Object.getPrototypeOf(exports[name] ?? 0) !== Function.prototype)
      throw new TypeError(name + ' must be a function, and not async');
  }
  return (name) => {
    const hook = exports[name];
    if (name === 'onRequest') return () => { const result = hook(request); if (result !== undefined) respond(result); };
    return () => { const result = hook(response, request); if (result instanceof Response || result instanceof Promise) unexpected(name, result, 'nothing'); };
  };
};
}`;
