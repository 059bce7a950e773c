const TOKEN = "[A-Za-z0-9!#$%&'*+\\-.^_\\x60|~]+";

/** The schema pattern for the names of request keys. */
export const REQUEST_KEY_PATTERN = `^(client_ip|host|route|user|claim:[!-~]+|(header|cookie|query):${TOKEN})$`;

/** The human-readable list of keys. */
export const REQUEST_KEYS = 'client_ip, host, route, user, claim:NAME, header:NAME, cookie:NAME, query:NAME';

const REQUEST_KEY = new RegExp(REQUEST_KEY_PATTERN);

export function isRequestKey(text: string): boolean {
  return REQUEST_KEY.test(text);
}
