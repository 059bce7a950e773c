/** `compare OLD NEW`: reads the requests, sends them one at a time, and prints the report. */
import { readFile } from 'node:fs/promises';
import { constants } from 'node:os';
import { buffer } from 'node:stream/consumers';

import { translateSnapshot } from '../../../app/translation/translate-files.js';
import { servingControllers } from '../../../app/translation/translation-settings.js';
import type { ClusterSnapshot } from '../../../control-plane/apis/cluster-snapshot.js';
import { decodeText } from '../../../control-plane/files/decode-text.js';
import { formatProblem } from '../../../control-plane/files/file-problem.js';
import { omittedObjects } from '../../../control-plane/files/omitted-objects.js';
import { readFiles, STANDARD_INPUT } from '../../../control-plane/files/read-files.js';
import { withMissingClasses } from '../../../control-plane/ingress/migrate/classes-in-files.js';
import { NGINX_CONTROLLER } from '../../../control-plane/ingress/settings.js';
import { loadOptions } from '../../../options/parse-options.js';
import { messageOf, OperatorError } from '../../../shared/util/errors.js';
import { count } from '../../../shared/util/text/format-text.js';
import { Address } from '../../compare/address.js';
import { compareRequest, type Comparison } from '../../compare/compare-request.js';
import { deriveRequests } from '../../compare/derive-requests.js';
import { type ForeignObject, namedSites } from '../../compare/named-sites.js';
import { observe } from '../../compare/observation.js';
import { formatList, parseList, type RequestList } from '../../compare/requests.js';
import { EXIT } from '../exit-codes.js';
import { sourcesOf } from '../migrate-gateways-command.js';
import { printable } from '../terminal-text.js';
import { formatReport, reportOf } from './report.js';

export interface CompareFlags {
  readonly config?: string;
  readonly list?: boolean;
  readonly urls?: string;
  readonly rate: number;
  readonly output: 'text' | 'json';
}

export interface ClusterObjects {
  readonly cluster: ClusterSnapshot;
  /** The objects of Traefik and Envoy Gateway, as the API server lists them. */
  readonly foreign: readonly unknown[];
  /** Their resources that the user may not list. */
  readonly forbidden: readonly string[];
}

type Addresses = Readonly<Record<'old' | 'new', Address>>;

const PROGRESS_LOG_INTERVAL_MS = 10_000;

/** Resolves with the exit code. */
export async function compareCommand(
  [before, after]: readonly [string, string],
  paths: readonly string[],
  flags: CompareFlags,
  readCluster: () => Promise<ClusterObjects>,
): Promise<number> {
  const interruption = new AbortController();
  const pacing = { intervalMs: 1000 / flags.rate, signal: interruption.signal };
  const addresses = { old: new Address('old', before, pacing), new: new Address('new', after, pacing) };
  const { requests: all, skipped, inputCode } = await readRequests(paths, flags, readCluster);
  const requests = all.filter(({ url }) => addresses.old.hasPortFor(url) && addresses.new.hasPortFor(url));
  if (requests.length < all.length)
    console.error(
      `warning: ${count(all.length - requests.length, 'request')} skipped, because an address names only one of HOST:HTTP_PORT,HTTPS_PORT`,
    );
  if (requests.length === 0)
    throw new OperatorError(
      'ERR_CONFIG_INVALID',
      'Nothing to compare: the input has no usable Ingress, HTTPRoute, IngressRoute or URL.',
    );
  if (flags.list) {
    process.stdout.write(flags.output === 'json' ? toJson(requests) : formatList({ requests, skipped }));
    for (const [host, patterns] of skipped)
      for (const pattern of patterns) warn(`${host}${pattern} is not covered: add a URL for it`);
    return inputCode;
  }
  // The programs' own handlers exit at once, which would lose the results so far.
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.removeAllListeners(signal).once(signal, () => {
      interruption.abort(128 + constants.signals[signal]);
    });
  try {
    return (await compareAll({ requests, skipped }, addresses, flags)) ? inputCode : EXIT.input;
  } catch (error) {
    if (interruption.signal.aborted) return Number(interruption.signal.reason);
    throw error;
  }
}

/** Returns whether a page was seen and nothing differs. Prints the results so far even if it rejects. */
async function compareAll(
  { requests, skipped }: RequestList,
  addresses: Addresses,
  { output }: CompareFlags,
): Promise<boolean> {
  const done: Comparison[] = [];
  const report = (): ReturnType<typeof reportOf> =>
    reportOf(requests, done, addresses.old.requests + addresses.new.requests, skipped);
  const endProgress = showProgress(() => `Compared ${done.length} of ${count(requests.length, 'URL')}`);
  try {
    let isOneAddress = false;
    for (const request of requests) {
      done.push(
        await compareRequest(request, async (side) => {
          const response = await addresses[side].send(request);
          return response && observe(request, response);
        }),
      );
      if (isOneAddress || !addresses.old.sharesPeerWith(addresses.new)) continue;
      isOneAddress = true;
      warn('the old and the new address are the same');
    }
  } finally {
    endProgress();
    for (const { title, closedPorts } of Object.values(addresses))
      for (const [port, { error }] of closedPorts)
        console.error(`warning: ${title} accepts no connections on port ${port} (${error}).`);
    if (output === 'json') process.stdout.write(toJson(report()));
    else if (done.length > 0) process.stdout.write(formatReport(report()));
  }
  return report().findings.length === 0 && done.some(({ isServed }) => isServed);
}

/** A terminal gets one line that is updated, and a log gets occasional lines. Returns the function that ends them. */
function showProgress(text: () => string): () => void {
  const { stderr } = process;
  const timer = stderr.isTTY
    ? setInterval(() => stderr.write(`\r${text()}`), 200)
    : setInterval(() => stderr.write(`${text()}\n`), PROGRESS_LOG_INTERVAL_MS);
  return () => {
    clearInterval(timer);
    if (stderr.isTTY) stderr.write('\r\x1b[K');
  };
}

function warn(message: string): void {
  console.error(`warning: ${printable(message)}`);
}

const toJson = (value: object): string => `${JSON.stringify(value, undefined, 2)}\n`;

/** An invalid file fails the command, but the hosts of the other files are still compared. */
async function readRequests(
  paths: readonly string[],
  { urls, config }: CompareFlags,
  readCluster: () => Promise<ClusterObjects>,
): Promise<RequestList & { readonly inputCode: number }> {
  if (urls !== undefined)
    return { ...parseList(decodeText(await readList(urls)), urls), inputCode: EXIT.fine };
  const options = servingControllers(loadOptions(config).options, [NGINX_CONTROLLER]);
  const input = paths.includes(STANDARD_INPUT) ? await buffer(process.stdin) : undefined;
  const files = paths.length > 0 ? readFiles(paths, input) : undefined;
  const omitted = files ? omittedObjects(files) : [];
  for (const problem of omitted) console.error(formatProblem(problem));
  const { cluster, sources } = files ? { ...files, sources: sourcesOf(files) } : decode(await readCluster());
  const { configuration } = translateSnapshot(options, withMissingClasses(cluster));
  return {
    ...deriveRequests(namedSites(cluster, sources, warn), configuration),
    inputCode: omitted.some(({ severity }) => severity === 'error') ? EXIT.input : EXIT.fine,
  };
}

function decode({ cluster, foreign, forbidden }: ClusterObjects): {
  readonly cluster: ClusterSnapshot;
  readonly sources: readonly ForeignObject[];
} {
  for (const resource of forbidden)
    warn(`you may not list ${resource} in all namespaces, so what they name is not compared`);
  const text = foreign.map((item) => JSON.stringify(item)).join('\n---\n');
  return { cluster, sources: sourcesOf(readFiles([STANDARD_INPUT], Buffer.from(text))) };
}

async function readList(file: string): Promise<Buffer> {
  try {
    return await (file === STANDARD_INPUT ? buffer(process.stdin) : readFile(file));
  } catch (error) {
    throw new OperatorError('ERR_CONFIG_INVALID', `--urls ${file} cannot be read: ${messageOf(error)}`);
  }
}
