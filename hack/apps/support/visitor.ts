/** A browser without scripts: it keeps cookies, submits forms, and has an address of its own. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import { buffer } from 'node:stream/consumers';

/** Contains the address from which the gateway and the applications connect, but that of no visitor. */
export const POD_NETWORK = { '10.244.0.0/16': '127.0.0.0/24' };

export const PIXEL = Buffer.from(
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==',
  'base64',
);

export interface Site {
  readonly origin: string;
  /** Connects to this port instead. Applications know their public URL, so a direct request keeps its `Host`. */
  readonly port?: number;
}

export interface Page {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
  readonly isHit: boolean;
}

export type Header = readonly [name: string, value: string];
export type Fields = Readonly<Record<string, string | File>>;
type Body = Blob | FormData | URLSearchParams;

export const json = (value: unknown): Blob => new Blob([JSON.stringify(value)], { type: 'application/json' });
export const basic = (user: string, password: string): Header => [
  'authorization',
  `Basic ${btoa(`${user}:${password}`)}`,
];

/** The first group of a match that must exist, without HTML escapes. */
export function find({ status, text }: Page, pattern: RegExp): string {
  const match = pattern.exec(text);
  assert.ok(match, `${pattern.source} is not in a ${status} response that ends with: ${text.slice(-200)}`);
  return unescapeHtml(match[1] ?? match[0]);
}

let visitors = 0;

export class Visitor {
  readonly address = `127.1.${Math.floor(visitors / 250)}.${(visitors++ % 250) + 1}`;
  readonly #site: Site;
  readonly #cookies: Map<string, string>;
  readonly #login: readonly Header[];

  /** @param login headers for every request, such as `Authorization`. */
  constructor(site: Site, cookies: Readonly<Record<string, string>> = {}, login: readonly Header[] = []) {
    this.#login = login;
    this.#site = site;
    this.#cookies = new Map(Object.entries(cookies));
  }

  get cookie(): string {
    return [...this.#cookies].map((pair) => pair.join('=')).join('; ');
  }

  /** The headers that identify this visitor. */
  get credentials(): readonly Header[] {
    return this.cookie === '' ? this.#login : [...this.#login, ['cookie', this.cookie]];
  }

  /** Does not follow redirects. */
  async send(method: string, target: string, headers: readonly Header[] = [], body?: Body): Promise<Page> {
    const url = new URL(target, this.#site.origin);
    assert.equal(url.origin, this.#site.origin);
    const encoded = new Response(body);
    const bytes = Buffer.from(await encoded.arrayBuffer());
    const defaults = Object.entries({
      host: url.host,
      accept: '*/*',
      'user-agent': 'Mozilla/5.0',
      ...Object.fromEntries(this.credentials),
      ...((body !== undefined || method.startsWith('P')) && { 'content-length': String(bytes.length) }),
    }).filter(([name]) => !headers.some(([given]) => given === name));
    const sent = request({
      host: '127.0.0.1',
      port: this.#site.port ?? url.port,
      localAddress: this.address,
      agent: false,
      method,
      path: url.pathname + url.search,
      headers: [...defaults, ...encoded.headers, ...headers].flat(),
      signal: AbortSignal.timeout(120_000),
    }).end(bytes);
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    this.#keepCookies(response);
    return {
      status: response.statusCode ?? 0,
      headers: response.headers,
      text: (await buffer(response)).toString(),
      isHit: String(response.headers['x-trickster-result']).endsWith('status=hit'),
    };
  }

  /** With `form`, the request is a POST. */
  open(target: string, form?: Fields): Promise<Page> {
    return this.send(form ? 'POST' : 'GET', target, [], form && encode(form));
  }

  /** Follows redirects, and requires success. */
  async visit(target: string, form?: Fields): Promise<Page> {
    return this.#follow(target, await this.open(target, form));
  }

  /** Fills in the page's form that has the first of `fields`, and submits it. */
  async submit(target: string, fields: Fields): Promise<Page> {
    const [first = ''] = Object.keys(fields);
    const forms = (await this.visit(target)).text.match(/<form[^]*?<\/form>/g) ?? [];
    const form = forms.find((html) => html.replaceAll("'", '"').includes(`name="${first}"`));
    assert.ok(form, `${target} has no form with the field ${first}`);
    const action = this.#resolve(attribute(form, 'action') ?? '', target);
    const isMultipart = attribute(form, 'enctype') === 'multipart/form-data';
    return this.#follow(
      action,
      await this.send('POST', action, [], encode({ ...valuesOf(form), ...fields }, isMultipart)),
    );
  }

  #keepCookies(response: IncomingMessage): void {
    for (const line of response.headers['set-cookie'] ?? []) {
      const [, name = '', value = ''] = /^([^=]+)=([^;]*)/.exec(line) ?? [];
      if (/max-age=0/i.test(line)) this.#cookies.delete(name);
      else this.#cookies.set(name, value);
    }
  }

  async #follow(target: string, page: Page, redirects = 0): Promise<Page> {
    assert.ok(page.status < 400 && redirects < 10, `${target} got ${page.status}: ${page.text.slice(-200)}`);
    if (page.status < 300) return page;
    const next = this.#resolve(page.headers.location ?? '', target);
    return this.#follow(next, await this.open(next), redirects + 1);
  }

  #resolve(link: string, base: string): string {
    return new URL(link, new URL(base, this.#site.origin)).href;
  }
}

function encode(fields: Fields, isMultipart = false): Body {
  const entries = Object.entries(fields);
  if (!isMultipart && entries.every((entry): entry is [string, string] => typeof entry[1] === 'string'))
    return new URLSearchParams(entries);
  const form = new FormData();
  for (const [name, value] of entries) form.append(name, value);
  return form;
}

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"' };

function unescapeHtml(html: string): string {
  return html.replace(/&(#?\w+);/g, (entity, name: string) =>
    name.startsWith('#') ? String.fromCodePoint(Number(`0${name.slice(1)}`)) : (ENTITIES[name] ?? entity),
  );
}

/** Reads the first tag of `html`. */
function attribute(html: string, name: string): string | undefined {
  const value = new RegExp(`^[^>]*?\\s${name}=(["'])(.*?)\\1`, 'is').exec(html)?.[2];
  return value && unescapeHtml(value);
}

function valuesOf(form: string): Fields {
  const controls = [...form.matchAll(/<input[^>]*>|<(select|textarea)[^>]*>([^]*?)<\/\1>/g)];
  return Object.fromEntries(
    controls.flatMap(([html, tag, content = '']): Header[] => {
      const [name, type = ''] = [attribute(html, 'name'), attribute(html, 'type')];
      const isUnchecked = /checkbox|radio/.test(type) && !/\schecked/.test(html);
      if (!name || isUnchecked || /submit|button|file/.test(type)) return [];
      if (tag === 'textarea') return [[name, unescapeHtml(content)]];
      const option = /<option[^>]*\sselected[^>]*>/.exec(content) ?? /<option[^>]*>/.exec(content);
      return [[name, attribute(option?.[0] ?? html, 'value') ?? '']];
    }),
  );
}
