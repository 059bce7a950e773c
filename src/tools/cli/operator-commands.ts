/** The commands that query a running gateway. Both programs offer them, and differ in how they reach it. */
import { type Command, Option } from 'commander';

import { OperatorError } from '../../shared/util/errors.js';
import { adviseCommand, type AdviseOptions } from './advise-command.js';
import { cacheCommand, type CacheOptions } from './cache-command.js';
import { collect } from './command-line.js';
import { detectionsCommand, type DetectionsOptions } from './detections-command.js';
import { explainCommand, type ExplainOptions } from './explain-command.js';
import type { ManagementAccess } from './query-management.js';
import { countBad, statusCommand, type StatusOptions } from './status-command.js';
import { tailCommand, type TailOptions, withTailFilters } from './tail-command.js';
import { topCommand, type TopOptions } from './top-command.js';
import { tuneWafCommand, type TuneWafOptions, withTuneWafFlags } from './tune-waf-command.js';

export interface GatewayLocator<Flags> {
  /** The flags that say where the gateway is. */
  readonly options: () => readonly Option[];
  readonly connect: (flags: Flags, use: (access: ManagementAccess) => Promise<void>) => Promise<void>;
  /** `-n` for `explain`, `cache`, `advise`, `detections` and `tail`, if `connect` can limit them to a namespace. */
  readonly namespaceOption?: () => Option;
  /** Replaces `connect` for `status`, which can also select a namespace by itself. */
  readonly connectStatus?: GatewayLocator<Flags>['connect'];
  /** Explains a request without a gateway. Resolves with false if the flags name no files. */
  readonly explainFiles?: (words: readonly string[], flags: Flags, self: Command) => Promise<boolean>;
}

/** The first format is the default. */
const formats = (description: string, ...choices: readonly string[]): Option =>
  new Option('-o, --output <format>', description).choices(choices).default(choices[0]);

export function addQueryCommands<Flags>(program: Command, locator: GatewayLocator<Flags>): void {
  const { options, connect, connectStatus = connect, namespaceOption } = locator;
  const command = (name: string, description: string): Command =>
    options().reduce(
      (each, option) => each.addOption(option),
      program.command(name).description(description),
    );
  const namespaced = (name: string, description: string): Command =>
    namespaceOption ? command(name, description).addOption(namespaceOption()) : command(name, description);
  const print = (flags: Flags, text: (access: ManagementAccess) => Promise<string>): Promise<void> =>
    connect(flags, async (access) => {
      process.stdout.write(await text(access));
    });
  command('status', 'list all objects, backends and cache tiers that have problems, then the healthy objects')
    .argument('[kind]', 'only objects of this kind')
    .option('-A, --all-namespaces', 'objects of all namespaces', false)
    .option('-n, --namespace <namespace>', 'only objects of this namespace')
    .option('-o, --output <format>', 'wide, yaml or json')
    .option('--short', 'list only the problems, and count the healthy objects')
    .option('--fail-on-problems', 'exit 1 if anything is BAD')
    .action((kind: string | undefined, flags: Flags & StatusOptions) =>
      connectStatus(flags, (access) => printStatus(kind, { ...flags, ...access })),
    );
  defineExplain(
    namespaced('explain', 'show the listener, route, rule, policies and backends that a request would reach'),
    locator,
  );
  namespaced('cache', 'show what is cached, or why a URL is a hit or a miss')
    .argument('[url]', 'an absolute URL, including its query')
    .option('--host <host>', 'only objects of this host')
    .option('--most <n>', 'rows in each list', '10')
    .option('-o, --output <format>', 'json')
    .action((url: string | undefined, flags: Flags & CacheOptions) =>
      print(flags, (access) => cacheCommand(url, { ...flags, ...access })),
    );
  namespaced('advise', 'observe live traffic, and report what a cache policy would save')
    .argument('[route]', 'only this route or Ingress: [KIND/]NAMESPACE/NAME')
    .option('--for <duration>', 'how long to observe', '10m')
    .addOption(formats('yaml prints only the policies', 'text', 'json', 'yaml'))
    .action((route: string | undefined, flags: Flags & AdviseOptions) =>
      print(flags, (access) => adviseCommand(route, { ...flags, ...access }, terminal().warn)),
    );
  namespaced('detections', 'show whom the limits and access rules in detect mode would have refused')
    .argument('[policy]', 'only this policy: NAMESPACE/NAME')
    .addOption(formats('output format', 'text', 'json'))
    .action((policy: string | undefined, flags: Flags & DetectionsOptions) =>
      print(flags, (access) => detectionsCommand(policy, { ...flags, ...access })),
    );
  withTuneWafFlags(command('tune-waf', 'turn the findings of detect mode into a firewall policy')).action(
    (policy: string | undefined, flags: Flags & TuneWafOptions) =>
      print(flags, (access) => tuneWafCommand(policy, { ...flags, ...access })),
  );
  withTailFilters(
    namespaced(
      'tail',
      'stream requests as they finish, or with --since print the failed and slow ones of the past',
    ),
  )
    .addOption(formats('output format', 'text', 'json'))
    .action((flags: Flags & TailOptions) =>
      connect(flags, (access) => tailCommand({ ...flags, ...access }, terminal())),
    );
  namespaced('top', 'compare the requests, errors, latency and hit ratio of routes and backends')
    .addOption(
      new Option('--by <subject>', 'what each row sums up').choices(['route', 'backend']).default('route'),
    )
    .addOption(formats('output format', 'text', 'json'))
    .action((flags: Flags & TopOptions) => print(flags, (access) => topCommand({ ...flags, ...access })));
}

function defineExplain<Flags>(command: Command, { connect, explainFiles }: GatewayLocator<Flags>): void {
  command
    .usage('[options] [METHOD] URL')
    .argument('<URL...>', 'the URL, optionally after a method')
    .option('-H, --header <name:value>', 'a request header; can be repeated', collect, [])
    .option('--client <address>', 'the client IP, to show the verdict of address and country rules')
    .addOption(
      new Option('-o, --output <format>', 'print all fields as yaml or json').default('yaml', 'a summary'),
    )
    .action(async (words: string[], flags: Flags & ExplainOptions, self: Command) => {
      const output = self.getOptionValueSource('output') === 'default' ? undefined : flags.output;
      if (await explainFiles?.(words, { ...flags, output }, self)) return;
      await connect(flags, async (access) => {
        process.stdout.write(await explainCommand(words, { ...flags, ...access, output }));
      });
    });
}

/** Without an action: the programs carry out a purge in different ways. */
export function purgeDefinition(program: Command): Command {
  return program
    .command('purge')
    .description('remove responses from the cache')
    .argument('[urls...]', 'absolute URLs, including their queries; removes all variants of each')
    .option('--prefix <url>', 'URLs that start with this; can be repeated', collect, [])
    .option('--host <host>', 'everything of a host; can be repeated', collect, [])
    .option(
      '--tag <tag>',
      'responses with this tag in Cache-Tag or Surrogate-Key; can be repeated',
      collect,
      [],
    )
    .option('--everything', 'all cached responses')
    .option('--soft', 'mark as stale instead: responses are revalidated, and can still be served on errors')
    .option('-n, --namespace <namespace>', 'only responses of routes in this namespace');
}

async function printStatus(kind: string | undefined, options: StatusOptions): Promise<void> {
  process.stdout.write(await statusCommand(kind, options));
  const bad = options.failOnProblems === true ? await countBad(kind, options) : 0;
  if (bad > 0) throw new OperatorError('ERR_CONFIG_INVALID', `${bad} BAD`);
}

function terminal(): Parameters<typeof tailCommand>[1] {
  // A reader such as `head` has left.
  let isOpen = true;
  process.stdout.once('error', () => {
    isOpen = false;
  });
  return {
    print: (line) => {
      process.stdout.write(`${line}\n`);
      return isOpen;
    },
    warn: (line) => process.stderr.write(`${line}\n`),
  };
}
