import { lookup } from 'node:dns/promises';

import { purgeProblems, type PurgeRequest } from '../../shared/ir/purge-request.js';
import { countText } from '../../operations/management/api/format.js';
import { messageOf, OperatorError, usageError } from '../../shared/util/errors.js';
import { findLocalProxy } from './local-proxies.js';
import { ManagementRefusal, readToken, requestManagement } from './query-management.js';

export interface PurgeFlags {
  readonly prefix: readonly string[];
  readonly host: readonly string[];
  readonly tag: readonly string[];
  readonly everything?: boolean;
  readonly soft?: boolean;
  readonly namespace?: string;
  /** `-`: standard input. */
  readonly tokenFile?: string;
}

export interface PurgeOptions extends PurgeFlags {
  /** Base URL of the management port. */
  readonly mgmt: string;
  readonly isMgmtDefault?: boolean;
  readonly allReplicas?: boolean;
}

/** The outcome at one replica. */
export interface PurgeOutcome {
  readonly replica: string;
  readonly objects?: number | undefined;
  readonly problem?: string | undefined;
}

/** `trickster-gateway purge`. Rejects if a replica may still serve what was to be purged. */
export async function purgeCommand(urls: readonly string[], options: PurgeOptions): Promise<string> {
  const request = purgeRequestOf(urls, options);
  if (!URL.canParse(options.mgmt))
    throw usageError(`--mgmt: ${options.mgmt} is not a URL such as http://127.0.0.1:8484`);
  const given = await readToken(options.tokenFile);
  const proxy = findLocalProxy({
    mgmt: new URL(options.mgmt),
    isMgmtDefault: options.isMgmtDefault === true,
    urls: [...urls, ...options.prefix],
    token: given,
  });
  const origin = proxy?.mgmt ?? options.mgmt;
  const token = given ?? (await readToken(proxy?.tokenFile));
  const replicas = await replicasAt(new URL(origin), options.allReplicas === true);
  const outcomes = await Promise.all(
    replicas.map(({ host, href }) => purgeAt({ name: host, mgmt: href }, request, token)),
  );
  return describePurges(outcomes, request);
}

/** Throws ERR_USAGE if the flags select nothing or are invalid. */
export function purgeRequestOf(urls: readonly string[], flags: PurgeFlags): PurgeRequest {
  const { everything = false, soft = false, namespace, prefix, host, tag } = flags;
  const request = {
    urls,
    prefixes: prefix,
    hosts: host,
    tags: tag,
    everything,
    soft,
    ...(namespace !== undefined && { namespace }),
  };
  for (const url of urls.filter((one) => one.endsWith('*')))
    process.stderr.write(`warning: * is not a wildcard in ${url}; use --prefix ${url.slice(0, -1)}\n`);
  const problems = purgeProblems(request);
  if (problems.length > 0) throw usageError(problems.join('\n'));
  return request;
}

export async function purgeAt(
  { name: replica, mgmt }: { readonly name: string; readonly mgmt: string },
  request: PurgeRequest,
  token: string | undefined,
): Promise<PurgeOutcome> {
  try {
    const response = await requestManagement({ mgmt, token }, '/trickster/purge', {
      method: 'POST',
      body: formOf(request),
    });
    // The gateway's own JSON.
    const { objects } = (await response.json()) as { readonly objects: number };
    return { replica, objects };
  } catch (error) {
    const needsToken = error instanceof ManagementRefusal && error.status === 401 && token === undefined;
    return {
      replica,
      problem: needsToken ? 'A token is required. Pass it with --token-file.' : messageOf(error),
    };
  }
}

/** One line for each replica. Throws ERR_ENVIRONMENT with these lines if a replica has failed. */
export function describePurges(outcomes: readonly PurgeOutcome[], { soft }: PurgeRequest): string {
  const lines = outcomes.map(
    ({ replica, objects = 0, problem }) =>
      `${replica}: ${problem ?? `${countText(objects, 'cached response')} ${soft ? 'marked as stale' : 'removed'}`}`,
  );
  if (outcomes.some(({ problem }) => problem !== undefined))
    throw new OperatorError(
      'ERR_ENVIRONMENT',
      `The purge did not succeed on every replica:\n${lines.join('\n')}`,
    );
  return `${lines.join('\n')}\n`;
}

function formOf({ urls, prefixes, hosts, tags, everything, soft, namespace }: PurgeRequest): URLSearchParams {
  const fields = {
    url: urls,
    prefix: prefixes,
    host: hosts,
    tag: tags,
    everything: [everything],
    soft: [soft],
    namespace: namespace === undefined ? [] : [namespace],
  };
  return new URLSearchParams(
    Object.entries(fields).flatMap(([name, values]) =>
      values.map((value): [string, string] => [name, String(value)]),
    ),
  );
}

/** The name of a headless Service has one address for each replica. */
async function replicasAt(mgmt: URL, isEach: boolean): Promise<readonly URL[]> {
  if (!isEach) return [mgmt];
  const name = mgmt.hostname.replace(/^\[|\]$/g, '');
  try {
    const addresses = await lookup(name, { all: true });
    return addresses.map(({ address, family }) => {
      const replica = new URL(mgmt);
      replica.hostname = family === 6 ? `[${address}]` : address;
      return replica;
    });
  } catch (cause) {
    throw new OperatorError('ERR_ENVIRONMENT', `--mgmt: cannot resolve ${name}: ${messageOf(cause)}`, {
      cause,
    });
  }
}
