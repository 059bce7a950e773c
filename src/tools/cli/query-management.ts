import { readFile } from 'node:fs/promises';
import { text } from 'node:stream/consumers';

import { messageOf, OperatorError, usageError } from '../../shared/util/errors.js';

/** How a command reaches a running gateway. */
export interface ManagementAccess {
  /** Base URL of the management port. */
  readonly mgmt: string;
  readonly token?: string | undefined;
}

const TIMEOUT_MS = 30_000;

/** The JSON of a management route. Rejects with ERR_ENVIRONMENT if the gateway does not respond with 2xx. */
export async function queryManagement<T>(
  access: ManagementAccess,
  path: string,
  isExpected: (json: T) => boolean = () => true,
): Promise<T> {
  const response = await requestManagement(access, path, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  // The gateway wrote the JSON from the same type.
  const json = (await response.json().catch(() => undefined)) as T | undefined;
  if (typeof json === 'object' && json !== null && isExpected(json)) return json;
  throw new OperatorError(
    'ERR_ENVIRONMENT',
    `${access.mgmt} did not respond with JSON of a gateway. Check that --mgmt is the gateway's management port.`,
  );
}

export class ManagementRefusal extends OperatorError {
  constructor(
    readonly status: number,
    readonly reason: string,
  ) {
    super('ERR_ENVIRONMENT', `The gateway responded with ${status}: ${reason}`);
  }
}

export async function requestManagement(
  { mgmt, token }: ManagementAccess,
  path: string,
  init: RequestInit,
): Promise<Response> {
  const url = URL.parse(path, mgmt);
  if (!url)
    throw new OperatorError('ERR_ENVIRONMENT', `--mgmt: ${mgmt} is not a URL such as http://127.0.0.1:8484`);
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const response = await fetch(url, { ...init, headers }).catch((error: unknown) => {
    const cause = error instanceof Error && error.cause !== undefined ? error.cause : error;
    const message = `No gateway responds at ${url.origin}: ${messageOf(cause)}. Check that it is running and that this is its management port.`;
    throw new OperatorError('ERR_ENVIRONMENT', message, { cause: error });
  });
  if (response.ok) return response;
  const reason = (await response.text()).trim();
  const isUnknown = response.status === 404 && reason.startsWith('known paths:');
  throw new ManagementRefusal(
    response.status,
    isUnknown
      ? `it has no ${url.pathname}. Check that it is as new as this program, and that this is its management port.`
      : reason,
  );
}

/** The first word of the file. `-` is standard input. */
export async function readToken(file: string | undefined): Promise<string | undefined> {
  if (file === undefined) return undefined;
  try {
    const content = file === '-' ? await text(process.stdin) : await readFile(file, 'utf8');
    const [token = ''] = content.trim().split(/\s+/);
    if (token !== '') return token;
  } catch (cause) {
    throw new OperatorError('ERR_USAGE', `--token-file: cannot read ${file}: ${messageOf(cause)}`, { cause });
  }
  throw usageError(`--token-file: ${file} is empty. Put a token from mgmt.token_file into it.`);
}
