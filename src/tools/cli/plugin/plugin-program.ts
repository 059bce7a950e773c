/** `kubectl trickster`: the operator commands, for all replicas in a cluster. */
import { once } from 'node:events';
import { constants } from 'node:os';
import { buffer } from 'node:stream/consumers';

import { Command, Option } from 'commander';

import { DASHBOARD_PATH } from '../../../operations/management/dashboard-files.js';
import { tolerateLostOutput } from '../../../shared/telemetry/standard-output.js';
import { OperatorError, usageError } from '../../../shared/util/errors.js';
import { productVersion } from '../../../shared/util/version.js';
import { clusterOptions, runCommandLine, toPort, withClusterOptions } from '../command-line.js';
import { addCompare } from '../compare/definition.js';
import type { DiffOptions } from '../diff-command.js';
import { withDiffFlags } from '../diff-flags.js';
import { addQueryCommands, purgeDefinition } from '../operator-commands.js';
import { describePurges, purgeAt, type PurgeFlags, purgeRequestOf } from '../purge-command.js';
import { type ManagementAccess, ManagementRefusal, readToken } from '../query-management.js';
import type { Report } from '../validate-command.js';
import { Kubectl, type KubectlFlags } from './kubectl.js';
import { serveMerged } from './merged-server.js';
import { NOT_FROM_GATEWAY, serveNamespace } from './namespace-server.js';
import { PodForwards, olderVersionWarnings, type PodFlags, PodsForbidden } from './pod-forwards.js';
import { purgeByResource } from './purge-by-resource.js';
import { TricksterQueries } from './trickster-queries.js';

type ClusterFlags = KubectlFlags & PodFlags;
type QueryFlags = ClusterFlags & { readonly namespace?: string; readonly allNamespaces?: boolean };
type Use = (access: ManagementAccess) => Promise<void>;

/** Resolves with the exit status. Never rejects. */
export async function runPlugin(argv: readonly string[]): Promise<number> {
  tolerateLostOutput();
  // Node runs no exit handlers on these signals by default, and the handlers end the port forwards.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.once(signal, () => process.exit(128 + constants.signals[signal]));
  let exitCode = 0;
  const failure = await runCommandLine(
    createPlugin((code) => {
      exitCode = code;
    }),
    withCommandFirst(argv),
  );
  return failure || exitCode;
}

/** Users of kubectl also write the namespace before the command, where it is not an option. */
export function withCommandFirst(argv: readonly string[]): readonly string[] {
  const [first = ''] = argv;
  if (!/^(?:-n|--namespace(?:=|$))/.test(first)) return argv;
  const length = first === '-n' || first === '--namespace' ? 2 : 1;
  return [...argv.slice(length, length + 1), ...argv.slice(0, length), ...argv.slice(length + 1)];
}

export function createPlugin(exit: (code: number) => void = () => undefined): Command {
  const program = new Command('kubectl trickster')
    .description('Inspect all replicas of trickster-gateway through the Kubernetes API server')
    .version(productVersion())
    .exitOverride()
    .showHelpAfterError('Add --help for the usage.');
  addQueryCommands<QueryFlags>(program, {
    options: clusterOptions,
    namespaceOption: () =>
      new Option(
        '-n, --namespace <namespace>',
        'only the routes of this namespace; needs no rights outside it',
      ),
    connect: (flags, use) =>
      flags.namespace === undefined ? asOperator(flags, use) : withQueries(flags, flags.namespace, use),
    connectStatus,
  });
  withClusterOptions(purgeDefinition(program))
    .option(
      '--token-file <file>',
      'purge through the management ports with this token, instead of creating a CachePurge',
    )
    .action(async (urls: string[], flags: ClusterFlags & PurgeFlags) => {
      process.stdout.write(await purge(urls, flags));
    });
  withClusterOptions(program.command('dashboard'))
    .description('serve the dashboard for all replicas on localhost')
    .option('--port <port>', 'local port (default: any free port)', toPort)
    .action((flags: ClusterFlags & { readonly port?: number }) =>
      withMergedPort(flags, flags.port ?? 0, async (mgmt) => {
        process.stdout.write(`Dashboard: ${mgmt}${DASHBOARD_PATH}\nPress Ctrl-C to stop.\n`);
        // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- its types only imitate an EventEmitter
        await once(process, 'SIGINT');
      }),
    );
  addDiff(program, exit);
  addCompare(program, exit, async (flags, kinds, foreign) =>
    (await import('./live-cluster.js')).readLiveKinds(new Kubectl(flags), kinds, foreign),
  )
    .option('--config <file>', "the gateway's configuration file")
    .option('--kubeconfig <file>', 'the kubeconfig file to use')
    .option('--context <name>', 'the kubeconfig context to use');
  return program;
}

function addDiff(program: Command, exit: (code: number) => void): void {
  withClusterOptions(withDiffFlags(program.command('diff')))
    .description('report what applying manifests would do to the traffic of the live cluster')
    .argument('<paths...>', 'files or directories; - reads standard input')
    .option('--config <file>', "the gateway's configuration file (default: the one that its pods mount)")
    .addOption(
      new Option(
        '-n, --namespace <namespace>',
        'only the objects of this namespace; needs no rights outside it',
      ).conflicts('config'),
    )
    .action(async (paths: string[], flags: QueryFlags & DiffOptions) => {
      const input = paths.includes('-') && { standardInput: await buffer(process.stdin) };
      const { text, exitCode } = await diff(paths, { ...flags, ...input });
      process.stdout.write(text);
      exit(exitCode);
    });
}

async function diff(paths: readonly string[], flags: QueryFlags & DiffOptions): Promise<Report> {
  const { namespace } = flags;
  const kubectl = new Kubectl(flags);
  if (namespace === undefined) return (await import('./diff-live.js')).diffLive(kubectl, paths, flags);
  const { diffNamespace } = await import('./namespace-diff/diff-namespace.js');
  return inNamespace(flags, namespace, (queries) =>
    diffNamespace({ kubectl, queries }, paths, { ...flags, namespace }),
  );
}

function asOperator(flags: ClusterFlags, use: Use): Promise<void> {
  return withMergedPort(flags, 0, (mgmt) => use({ mgmt }));
}

/** For operators, `status -n` also shows the problems that concern all namespaces. */
async function connectStatus(flags: QueryFlags, use: Use): Promise<void> {
  const { namespace, allNamespaces = false } = flags;
  await asOperator(flags, use).catch((error: unknown) => {
    if (!(error instanceof PodsForbidden) || namespace === undefined || allNamespaces) throw error;
    return withQueries(flags, namespace, use);
  });
}

/** Deletes the queries that `use` leaves open, also if the process exits. */
async function inNamespace<T>(
  flags: ClusterFlags,
  namespace: string,
  use: (queries: TricksterQueries) => Promise<T>,
): Promise<T> {
  if (!/^[a-z\d-]{1,63}$/.test(namespace))
    throw usageError(`--namespace: ${JSON.stringify(namespace)} is not the name of a namespace`);
  const queries = new TricksterQueries(new Kubectl(flags), { namespace, pod: flags.pod });
  process.once('exit', queries.close);
  try {
    return await use(queries);
  } finally {
    process.off('exit', queries.close);
    queries.close();
  }
}

function withQueries(flags: ClusterFlags, namespace: string, use: Use): Promise<void> {
  return inNamespace(flags, namespace, async (queries) => {
    const server = await serveNamespace(queries, (line) => process.stderr.write(`${line}\n`));
    try {
      await use({ mgmt: `http://127.0.0.1:${server.port}` });
    } catch (error) {
      const isLocal = error instanceof ManagementRefusal && error.status === NOT_FROM_GATEWAY;
      throw isLocal ? new OperatorError('ERR_ENVIRONMENT', error.reason) : error;
    } finally {
      queries.close();
      await server.close();
    }
  });
}

/** Calls `use` with the URL of a local management port that merges the replicas. */
function withMergedPort(
  flags: ClusterFlags,
  port: number,
  use: (mgmt: string) => Promise<void>,
): Promise<void> {
  return withPods(flags, async (pods) => {
    const server = await serveMerged(pods, port, (line) => process.stderr.write(`${line}\n`));
    try {
      await use(`http://127.0.0.1:${server.port}`);
    } finally {
      await server.close();
    }
  });
}

async function withPods<T>(flags: ClusterFlags, use: (pods: PodForwards) => Promise<T>): Promise<T> {
  const pods = new PodForwards(new Kubectl(flags), flags);
  try {
    await pods.start();
    for (const warning of await olderVersionWarnings(pods)) process.stderr.write(`${warning}\n`);
    return await use(pods);
  } finally {
    pods.close();
  }
}

async function purge(urls: readonly string[], flags: ClusterFlags & PurgeFlags): Promise<string> {
  const request = purgeRequestOf(urls, flags);
  const token = await readToken(flags.tokenFile);
  if (token === undefined) return purgeByResource(new Kubectl(flags), request);
  const outcomes = await withPods(flags, (pods) =>
    Promise.all(
      pods
        .list()
        .map(async (replica) =>
          'mgmt' in replica
            ? purgeAt(replica, request, token)
            : { replica: replica.name, problem: replica.error },
        ),
    ),
  );
  return describePurges(outcomes, request);
}
