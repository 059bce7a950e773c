/**
 * How `purge` finds the `proxy` commands of the same user, and their tokens. Each proxy keeps a record in a temporary
 * directory with a random name, which only its user can read. Other users and web pages therefore have no token.
 */
import { randomBytes } from 'node:crypto';
import { lstatSync, mkdtempSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { type Static, Type } from '@sinclair/typebox';
import { Value } from '@sinclair/typebox/value';

import { hasCode, messageOf, OperatorError } from '../../shared/util/errors.js';

const PREFIX = 'trickster-proxy-';
const RECORD = 'process';

const LocalProxySchema = Type.Object({
  pid: Type.Integer({ minimum: 1 }),
  startedAtMs: Type.Number(),
  /** The port for clients. */
  port: Type.Integer(),
  /** The origin of the management port. */
  mgmt: Type.String(),
  tokenFile: Type.String(),
});
export type LocalProxy = Static<typeof LocalProxySchema>;

export function createProxyDirectory(): string {
  return mkdtempSync(join(tmpdir(), PREFIX));
}

/** Writes a random token that only this user can read, unless the file exists. */
export function ensureToken(file: string): void {
  try {
    writeFileSync(file, `${randomBytes(32).toString('hex')}\n`, { flag: 'wx', mode: 0o600 });
  } catch (cause) {
    if (hasCode(cause, 'EEXIST')) return;
    throw new OperatorError('ERR_ENVIRONMENT', `--token-file: cannot create ${file}: ${messageOf(cause)}`, {
      cause,
    });
  }
}

export function recordProxy(directory: string, proxy: Omit<LocalProxy, 'pid' | 'startedAtMs'>): void {
  const record: LocalProxy = { ...proxy, pid: process.pid, startedAtMs: Date.now() };
  writeFileSync(join(directory, `${RECORD}.tmp`), JSON.stringify(record), { mode: 0o600 });
  renameSync(join(directory, `${RECORD}.tmp`), join(directory, RECORD));
}

/**
 * The proxy that a purge is meant for: the one at `mgmt`, the only one, or the one on the port of the URLs. Throws
 * ERR_USAGE if that leaves a choice.
 */
export function findLocalProxy(
  mgmt: URL | undefined,
  urls: readonly string[],
  parent = tmpdir(),
): LocalProxy | undefined {
  const proxies = runningProxies(parent);
  // The caller connects to the recorded address: another user may listen on the same port of `::1`.
  if (mgmt)
    return proxies.find((proxy) => proxy.mgmt === mgmt.origin.replace('//localhost:', '//127.0.0.1:'));
  if (proxies.length <= 1) return proxies[0];
  const ports = urls.flatMap((url) => URL.parse(url) ?? []).map(portOf);
  const [meant, ...others] = proxies.filter(({ port }) => ports.every((each) => each === port));
  if (meant && others.length === 0) return meant;
  const choices = proxies.map((proxy) => `\n  --mgmt ${proxy.mgmt} for the proxy on port ${proxy.port}`);
  throw new OperatorError('ERR_USAGE', `Several proxies are running. Choose one:${choices.join('')}`);
}

export function portOf({ port, protocol }: URL): number {
  return Number(port) || (protocol === 'https:' ? 443 : 80);
}

function runningProxies(parent: string): readonly LocalProxy[] {
  const records = namesIn(parent)
    .filter((name) => name.startsWith(PREFIX))
    .flatMap((name) => readRecord(join(parent, name)) ?? [])
    .sort((one, other) => one.startedAtMs - other.startedAtMs);
  // A killed proxy leaves its record, and a restarted container reuses its process ID. The newest record wins.
  return [...new Map(records.map((record) => [record.mgmt, record])).values()];
}

function namesIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}

/** Undefined if the process has ended, or if another user could have written the record. */
function readRecord(directory: string): LocalProxy | undefined {
  try {
    const stats = lstatSync(directory);
    const isPrivate = !process.getuid || (stats.uid === process.getuid() && (stats.mode & 0o077) === 0);
    if (!stats.isDirectory() || !isPrivate) return undefined;
    const record: unknown = JSON.parse(readFileSync(join(directory, RECORD), 'utf8'));
    if (!Value.Check(LocalProxySchema, record)) return undefined;
    // Signal 0 only checks that the process exists.
    process.kill(record.pid, 0);
    return record;
  } catch {
    return undefined;
  }
}
