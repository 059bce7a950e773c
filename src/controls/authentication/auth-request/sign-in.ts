import type { AuthExchange } from '../../../engine/pipeline/exchange/exchange.js';
import type { SignIn } from './config.js';

/**
 * Whether the request is a page navigation. Images and script calls cannot sign in. Browsers mark them
 * (https://www.w3.org/TR/fetch-metadata/), which keeps them from starting the sign-in repeatedly.
 */
export function isNavigation({ request }: AuthExchange): boolean {
  const mode = request.fields.get('sec-fetch-mode');
  if (mode === undefined || mode === 'navigate') return true;
  // A service worker that passes options to `fetch` turns the mode of a navigation into `same-origin`.
  return mode === 'same-origin' && request.fields.get('accept')?.startsWith('text/html') === true;
}

/** The redirect location for a client that must sign in. */
export function signInLocation(
  { url, parameter }: SignIn,
  exchange: AuthExchange,
  variable?: (name: string) => string,
): string {
  const { scheme, authority } = exchange.client;
  const back = encoded(`${scheme}://${authority}${exchange.originalPath}`);
  const values = new Map([
    ['host', authority],
    ['scheme', scheme],
    ['method', exchange.originalMethod],
    ['path', encoded(exchange.originalPath)],
    ['url', back],
  ]);
  const location = url.replace(/\{(\$?\w+)\}/g, (whole, name: string) =>
    name.startsWith('$') ? (variable?.(name.slice(1)) ?? whole) : (values.get(name) ?? whole),
  );
  if (/\{(path|url)\}/.test(url) || hasParameter(url, parameter)) return location;
  return `${location}${url.includes('?') ? '&' : '?'}${encodeURIComponent(parameter)}=${back}`;
}

function hasParameter(url: string, name: string): boolean {
  const [, query = ''] = url.split('?', 2);
  return query.split('&').some((pair) => pair.startsWith(`${name}=`));
}

/** Fields and paths are bytes as latin-1 text. */
function encoded(text: string): string {
  return encodeURIComponent(Buffer.from(text, 'latin1').toString('utf8'));
}
