const TOKEN_KEY = 'trickster-token';
const TIMEOUT_MS = 30_000;

export class RequestError extends Error {
  /** @param status 0 if there was no response. */
  constructor(
    message: string,
    readonly status: number,
  ) {
    super(message);
  }

  /** The same request may succeed later. */
  get isTemporary(): boolean {
    return this.status === 0 || this.status === 429 || this.status >= 500;
  }

  static of(error: unknown): RequestError {
    return error instanceof RequestError ? error : new RequestError('The gateway does not respond.', 0);
  }
}

/** Kept until the tab closes. */
export function storeToken(token: string): void {
  sessionStorage.setItem(TOKEN_KEY, token);
}

/** `path` is relative to `/trickster/`, so the page also works behind a proxy that adds a prefix. */
export async function request(path: string, signal: AbortSignal): Promise<Response> {
  const token = sessionStorage.getItem(TOKEN_KEY);
  const response = await fetch(`../${path}`, {
    signal,
    headers: token ? { authorization: `Bearer ${token}` } : {},
  });
  if (!response.ok) throw new RequestError((await response.text()).trim(), response.status);
  return response;
}

export async function requestJson<T>(path: string, signal: AbortSignal): Promise<T> {
  const response = await request(path, AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]));
  // The gateway that serves this page wrote the JSON from the same type.
  return (await response.json()) as T;
}
