import { readFile } from 'node:fs/promises';

import type { Handler, Reply } from './management-server.js';

export const DASHBOARD_PATH = '/trickster/dashboard/';

/** `dist/dashboard`, whether this module runs from `dist/src` or from its source. */
const DIRECTORY = new URL(
  import.meta.url.endsWith('.ts') ? '../../../dist/dashboard/' : '../../../dashboard/',
  import.meta.url,
);

const FILES = [
  ['', 'index.html', 'text/html'],
  ['main.js', 'main.js', 'text/javascript'],
  ['style.css', 'style.css', 'text/css'],
  ['icon.svg', 'icon.svg', 'image/svg+xml'],
] as const;

/** No inline code, no other origin, and no way to turn a string into markup. */
const CONTENT_SECURITY_POLICY = [
  "default-src 'none'",
  ...['script', 'style', 'img', 'connect'].map((kind) => `${kind}-src 'self'`),
  ...['base-uri', 'form-action', 'frame-ancestors', 'trusted-types'].map(
    (directive) => `${directive} 'none'`,
  ),
  "require-trusted-types-for 'script'",
].join('; ');

/** The dashboard's static files. They are read for each request, so they take no memory while unused. */
export function dashboardFiles(directory = DIRECTORY): Record<string, Handler> {
  const files = FILES.map(
    ([path, file, type]) => [DASHBOARD_PATH + path, () => fileReply(new URL(file, directory), type)] as const,
  );
  return {
    // Relative locations also work behind a proxy that adds a prefix.
    '/': () => redirect(DASHBOARD_PATH.slice(1)),
    [DASHBOARD_PATH.slice(0, -1)]: () => redirect('dashboard/'),
    ...Object.fromEntries(files),
  };
}

function redirect(location: string): Reply {
  return { status: 302, headers: { location }, body: `The dashboard is at ${DASHBOARD_PATH}\n` };
}

async function fileReply(file: URL, type: string): Promise<Reply> {
  const body = await readFile(file, 'utf8').catch(() => undefined);
  if (body === undefined)
    return { status: 404, body: 'The dashboard is not part of this build. Run "make build".\n' };
  const headers = { 'content-security-policy': CONTENT_SECURITY_POLICY, 'referrer-policy': 'no-referrer' };
  return { status: 200, contentType: `${type}; charset=utf-8`, headers, body };
}
