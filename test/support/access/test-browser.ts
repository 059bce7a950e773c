import type { AccessFixture, FixtureRequest } from './access-fixture.js';
import type { TestResponse } from '../send-request.js';

const NAVIGATION = { accept: 'text/html', 'sec-fetch-mode': 'navigate' };

/** A cookie jar that follows redirects and fills in the provider's login form. A trusted proxy terminates its TLS. */
export class TestBrowser {
  /** By `domain name`. */
  readonly cookies = new Map<string, string>();
  readonly #paths = new Map<string, string>();
  readonly #fixture: AccessFixture;
  readonly #user: string;

  constructor(fixture: AccessFixture, user: string) {
    this.#fixture = fixture;
    this.#user = user;
  }

  /** The last response of a navigation. */
  async visit(address: string): Promise<TestResponse> {
    let url = new URL(address);
    for (let hops = 0; hops < 12; hops++) {
      const isForm = url.pathname.startsWith('/interaction/');
      const response = await this.send(
        url.href,
        isForm ? { method: 'POST', body: `login=${this.#user}` } : { headers: NAVIGATION },
      );
      if (response.headers.location === undefined) return response;
      url = new URL(response.headers.location, url);
    }
    throw new Error(`too many redirects from ${address}`);
  }

  /** The first response of a navigation. */
  open(address: string): Promise<TestResponse> {
    return this.send(address, { headers: NAVIGATION });
  }

  async send(
    address: string,
    request: Partial<FixtureRequest> = {},
    fixture = this.#fixture,
  ): Promise<TestResponse> {
    const { host, pathname, search, protocol } = new URL(address);
    const cookie = this.cookiesFor(host, pathname).join('; ');
    const headers = {
      ...(cookie !== '' && { cookie }),
      'x-forwarded-proto': protocol.slice(0, -1),
      ...request.headers,
    };
    const response = await fixture.send({ ...request, host, path: pathname + search, headers });
    for (const line of response.headers['set-cookie'] ?? []) this.#keep(host, line);
    return response;
  }

  cookiesFor(host: string, path = '/'): readonly string[] {
    return [...this.cookies].flatMap(([key, pair]) => {
      if (!path.startsWith(this.#paths.get(key) ?? '/')) return [];
      const [domain = ''] = key.split(' ');
      return domain === host || (domain.startsWith('.') && host.endsWith(domain)) ? [pair] : [];
    });
  }

  #keep(host: string, line: string): void {
    const [pair = ''] = line.split(';');
    if (pair.length > 4096) throw new Error('browsers drop such a long cookie');
    const domain = /; Domain=([^;]+)/.exec(line)?.[1];
    const key = `${domain === undefined ? host : `.${domain}`} ${pair.slice(0, pair.indexOf('='))}`;
    const path = /; Path=([^;]+)/.exec(line)?.[1] ?? '/';
    this.#paths.set(key, path);
    if (pair.endsWith('=')) this.cookies.delete(key);
    else this.cookies.set(key, pair);
  }
}
