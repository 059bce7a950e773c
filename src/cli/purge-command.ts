import { lookup } from 'node:dns/promises';
import { readFile } from 'node:fs/promises';
import { text } from 'node:stream/consumers';

import { purgeProblems } from '../ir/purge-request.js';
import { messageOf, OperatorError } from '../util/errors.js';

export interface PurgeOptions {
  /** Base URL of the management port. */
  readonly mgmt: string;
  readonly prefix: readonly string[];
  readonly host: readonly string[];
  readonly tag: readonly string[];
  readonly everything?: boolean;
  readonly soft?: boolean;
  readonly namespace?: string;
  readonly allReplicas?: boolean;
  /** `-`: standard input. */
  readonly tokenFile?: string;
}

/** What came of it at one replica. */
interface Result {
  readonly replica: string;
  readonly objects?: number;
  readonly problem?: string;
}

/** `trickster-gateway purge`. Rejects when a replica may still serve what was meant; says what the others did. */
export async function purgeCommand(urls: readonly string[], options: PurgeOptions): Promise<string> {
  const { everything = false, soft = false, namespace, prefix, host, tag } = options;
  const request = { urls, prefixes: prefix, hosts: host, tags: tag, everything, soft };
  const problems = purgeProblems(request);
  if (problems.length > 0) throw new OperatorError('ERR_USAGE', problems.join('\n'));
  const form = new URLSearchParams([
    ...urls.map((url): [string, string] => ['url', url]),
    ...prefix.map((each): [string, string] => ['prefix', each]),
    ...host.map((each): [string, string] => ['host', each]),
    ...tag.map((each): [string, string] => ['tag', each]),
    ['everything', String(everything)],
    ['soft', String(soft)],
    ...(namespace === undefined ? [] : [['namespace', namespace] satisfies [string, string]]),
  ]);
  if (!URL.canParse(options.mgmt))
    throw new OperatorError('ERR_USAGE', `--mgmt: ${options.mgmt} is no URL such as http://127.0.0.1:8484`);
  const token = await readToken(options.tokenFile);
  const replicas = await replicasAt(new URL(options.mgmt), options.allReplicas === true);
  const results = await Promise.all(replicas.map((replica) => purgeAt(replica, form, token)));
  const lines = results.map((result) => lineOf(result, soft)).join('');
  if (results.some(({ problem }) => problem !== undefined)) {
    throw new OperatorError('ERR_ENVIRONMENT', `not purged everywhere:\n${lines.trimEnd()}`);
  }
  return lines;
}

/** The name of a headless Service has an address for each replica. */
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
  } catch (error) {
    throw new OperatorError('ERR_ENVIRONMENT', `${name} has no address: ${messageOf(error)}`, {
      cause: error,
    });
  }
}

async function purgeAt(mgmt: URL, form: URLSearchParams, token: string | undefined): Promise<Result> {
  const replica = mgmt.host;
  try {
    const response = await fetch(new URL('/trickster/purge', mgmt), {
      method: 'POST',
      body: form,
      ...(token !== undefined && { headers: { authorization: `Bearer ${token}` } }),
    });
    if (response.status === 401 && token === undefined)
      return { replica, problem: 'give a token: --token-file' };
    if (!response.ok) return { replica, problem: (await response.text()).trim() };
    // Our own process's answer.
    const { objects } = (await response.json()) as { readonly objects: number };
    return { replica, objects };
  } catch (error) {
    const cause = error instanceof Error && error.cause !== undefined ? error.cause : error;
    return { replica, problem: `it does not answer: ${messageOf(cause)}` };
  }
}

function lineOf({ replica, objects = 0, problem }: Result, isSoft: boolean): string {
  if (problem !== undefined) return `${replica}: ${problem}\n`;
  const responses = objects === 1 ? '1 stored response' : `${String(objects)} stored responses`;
  return `${replica}: ${responses} ${isSoft ? 'marked as stale' : 'removed'}\n`;
}

async function readToken(file: string | undefined): Promise<string | undefined> {
  if (file === undefined) return undefined;
  try {
    const content = file === '-' ? await text(process.stdin) : await readFile(file, 'utf8');
    const [token = ''] = content.trim().split(/\s+/);
    if (token !== '') return token;
  } catch (cause) {
    throw new OperatorError('ERR_USAGE', `--token-file: ${file} cannot be read: ${messageOf(cause)}`, {
      cause,
    });
  }
  throw new OperatorError('ERR_USAGE', `--token-file: ${file} has no token in it`);
}
