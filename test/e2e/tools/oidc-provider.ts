/**
 * An OpenID Connect provider, run as the pod image `e2e-oidc-provider`. It has one client, `shop`, and its login page
 * accepts any name. `ISSUER`, `CLIENT_SECRET` and `REDIRECT_URI` configure it.
 */
import { randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';

import { exportJWK, generateKeyPair } from 'jose';
import Provider from 'oidc-provider';

const { ISSUER = '', CLIENT_SECRET = '', REDIRECT_URI = '' } = process.env;

const { privateKey } = await generateKeyPair('RS256', { extractable: true });
const provider = new Provider(ISSUER, {
  clients: [{ client_id: 'shop', client_secret: CLIENT_SECRET, redirect_uris: [REDIRECT_URI] }],
  jwks: { keys: [await exportJWK(privateKey)] },
  cookies: { keys: [randomUUID()] },
  features: { devInteractions: { enabled: false } },
  findAccount: (_context, sub) => ({ accountId: sub, claims: () => ({ sub }) }),
});
const serveProtocol = provider.callback();

async function serveLogin(request: IncomingMessage, response: ServerResponse): Promise<void> {
  if (request.method === 'GET') {
    response.writeHead(200, { 'content-type': 'text/html' });
    response.end('<form method="post"><input name="login"><button>Sign in</button></form>\n');
    return;
  }
  const accountId = new URLSearchParams(await text(request)).get('login') ?? '';
  const grant = new provider.Grant({ clientId: 'shop', accountId });
  grant.addOIDCScope('openid profile email');
  const consent = { grantId: await grant.save() };
  await provider.interactionFinished(request, response, { login: { accountId }, consent });
}

const server = createServer((request, response) => {
  const serve = request.url?.startsWith('/interaction/') ? serveLogin : serveProtocol;
  serve(request, response).catch((error: unknown) => response.writeHead(400).end(`${String(error)}\n`));
});
server.listen(8080);
process.on('SIGTERM', () => {
  server.close(() => process.exit(0));
  server.closeIdleConnections();
});
