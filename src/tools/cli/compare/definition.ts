import { type Command, InvalidArgumentError, Option } from 'commander';

import type { Kind } from '../../../control-plane/apis/kinds.js';
import type { KubectlFlags } from '../plugin/kubectl.js';
import type { ClusterObjects, CompareFlags } from './compare-command.js';

const ROUTING_KINDS: readonly Kind[] = ['Ingress', 'HTTPRoute', 'Gateway', 'ListenerSet'];
/** These name hosts, paths or CORS origins too. Each is `plural.group`, and has the version v1alpha1. */
const FOREIGN_RESOURCES: readonly string[] = [
  ...['traefik.io', 'traefik.containo.us'].flatMap((group) => [
    `ingressroutes.${group}`,
    `middlewares.${group}`,
  ]),
  'securitypolicies.gateway.envoyproxy.io',
];

/** Declares `compare` for `trickster-gateway` and `kubectl trickster`, which differ in how they reach the cluster. */
export function addCompare(
  program: Command,
  exit: (code: number) => void,
  readCluster: (
    flags: KubectlFlags,
    kinds: readonly Kind[],
    foreign: readonly string[],
  ) => Promise<ClusterObjects>,
): Command {
  return program
    .command('compare')
    .description('send the same requests to an old and a new address; exit 1 if the responses differ')
    .argument('<old>', 'IP address or name of the old proxy; for other ports, HOST:HTTP_PORT,HTTPS_PORT')
    .argument('<new>', 'the same for the new proxy')
    .argument(
      '[paths...]',
      'files or directories; - reads standard input; by default, the Ingresses and routes of the cluster',
    )
    .option(
      '--list',
      'print the requests instead of sending them; check them first, because a GET can have effects',
    )
    .option('--urls <file>', 'send these requests instead, in the format of --list; - reads standard input')
    .option('--rate <n>', 'requests per second, for both addresses together', toRate, 10)
    .addOption(new Option('-o, --output <format>', 'output format').choices(['text', 'json']).default('text'))
    .action(async (before: string, after: string, paths: string[], flags: CompareFlags & KubectlFlags) => {
      const { compareCommand } = await import('./compare-command.js');
      exit(
        await compareCommand([before, after], paths, flags, () =>
          readCluster(flags, ROUTING_KINDS, FOREIGN_RESOURCES),
        ),
      );
    });
}

function toRate(text: string): number {
  const rate = Number(text);
  if (!Number.isFinite(rate) || rate < 0.01)
    throw new InvalidArgumentError('must be a number of at least 0.01');
  return rate;
}
