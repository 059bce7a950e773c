/**
 * Where users of the cases sign in, run as the pod image `e2e-identity-provider`. It is what an identity provider and the
 * proxy in front of it are together, all below /oauth2 of the host that it protects:
 *
 * - `/oauth2/auth`: who has this session: 202 with `X-Auth-Request-User`, else 401
 * - `/oauth2/start?rd=URL` → `/oauth2/authorize` (the form) → `/oauth2/callback?code=…` → the session's cookie, and back
 * - `/oauth2/token?sub=NAME&…`: a JSON Web Token with these claims, good for five minutes
 * - `/oauth2/keys`: the key that those are signed with; `POST /oauth2/rotate` makes another one
 */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { randomUUID } from 'node:crypto';

import { exportJWK, generateKeyPair, SignJWT } from 'jose';

const ISSUER = 'https://identity.test';
const HOUR_S = 3_600;

const sessions = new Map<string, string>();
/** What a code can be exchanged for, once. */
const codes = new Map<string, string>();
/** By state: who began to sign in, and where they want to go back to. */
const begun = new Map<string, string>();
let key = await makeKey();

async function makeKey() {
  const { publicKey, privateKey } = await generateKeyPair('ES256');
  return { kid: randomUUID(), privateKey, jwk: await exportJWK(publicKey) };
}

type Handler = (url: URL, request: IncomingMessage, response: ServerResponse) => void | Promise<void>;

const handlers: Readonly<Record<string, Handler>> = {
  '/ready': (_url, _request, response) => {
    response.end('ready\n');
  },
  '/oauth2/auth': (_url, request, response) => {
    const user = sessions.get(cookieOf(request, 'session'));
    response.writeHead(
      user === undefined ? 401 : 202,
      user === undefined ? {} : { 'x-auth-request-user': user },
    );
    response.end();
  },
  '/oauth2/start': (url, request, response) => {
    const state = randomUUID();
    begun.set(state, sameHost(url.searchParams.get('rd') ?? '/', request));
    const cookie = `state=${state}; Path=/oauth2; HttpOnly; SameSite=Lax`;
    redirect(response, `/oauth2/authorize?state=${state}`, cookie);
  },
  '/oauth2/authorize': (url, _request, response) => {
    const user = url.searchParams.get('user');
    const state = url.searchParams.get('state') ?? '';
    if (user === null) {
      response.writeHead(200, { 'content-type': 'text/html; charset=utf-8' });
      response.end(form(state));
      return;
    }
    const code = randomUUID();
    codes.set(code, user);
    redirect(response, `/oauth2/callback?code=${code}&state=${encodeURIComponent(state)}`);
  },
  '/oauth2/callback': (url, request, response) => {
    const { searchParams } = url;
    const state = searchParams.get('state') ?? '';
    const code = searchParams.get('code') ?? '';
    const [user, back] = [codes.get(code), begun.get(state)];
    codes.delete(code);
    begun.delete(state);
    // Only the browser that began may end it.
    if (user === undefined || back === undefined || cookieOf(request, 'state') !== state) {
      response.writeHead(400).end('sign in again\n');
      return;
    }
    const session = randomUUID();
    sessions.set(session, user);
    redirect(response, back, `session=${session}; Path=/; HttpOnly; SameSite=Lax; Max-Age=${String(HOUR_S)}`);
  },
  '/oauth2/token': async (url, _request, response) => {
    const token = await new SignJWT(Object.fromEntries(url.searchParams))
      .setProtectedHeader({ alg: 'ES256', kid: key.kid })
      .setIssuer(ISSUER)
      .setExpirationTime('5m')
      .sign(key.privateKey);
    response.end(token);
  },
  '/oauth2/keys': (_url, _request, response) => {
    response.writeHead(200, { 'content-type': 'application/json' });
    response.end(JSON.stringify({ keys: [{ ...key.jwk, kid: key.kid, alg: 'ES256', use: 'sig' }] }));
  },
  '/oauth2/rotate': async (_url, _request, response) => {
    key = await makeKey();
    response.end(`${key.kid}\n`);
  },
};

function form(state: string): string {
  return `<!doctype html><title>Sign in</title><form action="/oauth2/authorize">
<input type="hidden" name="state" value="${state.replace(/[^\w-]/g, '')}">
<label>Name <input name="user" autofocus></label> <button>Sign in</button></form>\n`;
}

/** Nobody is sent anywhere else. */
function sameHost(address: string, { headers: { host = '' } }: IncomingMessage): string {
  const url = new URL(address, `http://${host}`);
  return url.host === host ? url.pathname + url.search : '/';
}

function cookieOf({ headers: { cookie = '' } }: IncomingMessage, name: string): string {
  const pairs = cookie.split(';').map((pair) => pair.trim());
  return pairs.find((pair) => pair.startsWith(`${name}=`))?.slice(name.length + 1) ?? '';
}

function redirect(response: ServerResponse, location: string, cookie?: string): void {
  response.writeHead(302, { location, ...(cookie !== undefined && { 'set-cookie': cookie }) }).end();
}

const server = createServer((request, response) => {
  const url = new URL(request.url ?? '/', 'http://identity');
  const handler = handlers[url.pathname];
  if (handler) void handler(url, request, response);
  else response.writeHead(404).end('there is nothing here\n');
});
server.listen(Number(process.env['PORT'] ?? 8080));
process.on('SIGTERM', () => {
  server.close(() => process.exit(0));
  server.closeIdleConnections();
});
