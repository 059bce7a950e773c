import path from 'node:path';

import { freePort } from '../../../test/support/free-port.js';
import { installMaven } from './packages.js';
import type { TestRun } from './test-run.js';

const VERSION = '26.7.3';
export const PASSWORD = 'password-of-the-tests';
export const CLIENT_SECRET = 'replace-me';

/** Keycloak in development mode with an in-memory database, and the admin API of its realm `shop`. */
export class KeycloakRealm {
  readonly port: number;
  #adminToken = { value: '', renewAtMs: 0 };

  private constructor(port: number) {
    this.port = port;
  }

  /** `origin` is the public URL. `realm` holds what differs from the defaults of a new realm. */
  static async start(run: TestRun, origin: string, realm: object): Promise<KeycloakRealm> {
    const home = path.join(
      installMaven(`org.keycloak:keycloak-quarkus-dist:${VERSION}:tar.gz`),
      `keycloak-${VERSION}`,
    );
    const keycloak = new KeycloakRealm(await freePort());
    const { port } = keycloak;
    const options = ['--db=dev-mem', '--http-host=127.0.0.1', `--http-port=${port}`, `--hostname=${origin}`];
    await run.start(path.join(home, 'bin/kc.sh'), ['start-dev', ...options], {
      port,
      isReady: async () => (await fetch(`http://127.0.0.1:${port}/realms/master`)).ok,
      env: {
        KC_BOOTSTRAP_ADMIN_USERNAME: 'admin',
        KC_BOOTSTRAP_ADMIN_PASSWORD: PASSWORD,
        // The optimizing compiler only slows down such a short run.
        JAVA_OPTS_APPEND: '-XX:TieredStopAtLevel=1',
      },
    });
    await keycloak.#send('POST', '', { realm: 'shop', enabled: true, ...realm });
    return keycloak;
  }

  /** Calls the admin API below `/admin/realms/shop`. */
  admin(method: string, resource: string, body?: object): Promise<unknown> {
    return this.#send(method, `/shop${resource}`, body);
  }

  /** The ID of the first object that a query of the admin API finds. */
  async idOf(query: string): Promise<string> {
    const [found] = (await this.admin('GET', query)) as readonly { readonly id: string }[];
    if (!found) throw new Error(`Keycloak has no ${query}`);
    return found.id;
  }

  /** Creates a user as the admin console does, with the realm's default roles. */
  async addUser(username: string, more: object = {}): Promise<void> {
    const profile = { email: `${username}@example.com`, firstName: username, lastName: 'Example' };
    const credentials = [{ type: 'password', value: PASSWORD }];
    await this.admin('POST', '/users', { username, enabled: true, ...profile, credentials, ...more });
  }

  /** Signs in with a password, as a script would. */
  async tokens(
    realm: string,
    form: Readonly<Record<string, string>>,
  ): Promise<Readonly<Record<'access_token' | 'id_token', string>>> {
    const body = new URLSearchParams({
      grant_type: 'password',
      password: PASSWORD,
      scope: 'openid',
      ...form,
    });
    const url = `http://127.0.0.1:${this.port}/realms/${realm}/protocol/openid-connect/token`;
    return (await jsonOf(await fetch(url, { method: 'POST', body }))) as Record<
      'access_token' | 'id_token',
      string
    >;
  }

  async #send(method: string, resource: string, body?: object): Promise<unknown> {
    // Tokens of the master realm last for a minute.
    if (Date.now() > this.#adminToken.renewAtMs) {
      const renewAtMs = Date.now() + 30_000;
      const { access_token: value } = await this.tokens('master', {
        client_id: 'admin-cli',
        username: 'admin',
      });
      this.#adminToken = { value, renewAtMs };
    }
    const headers = { authorization: `Bearer ${this.#adminToken.value}`, 'content-type': 'application/json' };
    const url = `http://127.0.0.1:${this.port}/admin/realms${resource}`;
    return jsonOf(await fetch(url, { method, headers, body: body ? JSON.stringify(body) : null }));
  }
}

async function jsonOf(response: Response): Promise<unknown> {
  const text = await response.text();
  if (!response.ok) throw new Error(`${response.url}: ${response.status} ${text}`);
  return text === '' ? undefined : JSON.parse(text);
}
