/**
 * The command line. In: arguments and environment. Out: text and an exit status. What a command does is in a file of
 * its own; this one only says which there are.
 */
import { buffer } from 'node:stream/consumers';

import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';

import { integerWithin, type Reader } from '../options/readers.js';
import { MOST_WORKERS, readTransport } from '../options/sections/engine.js';
import { readLogLevel } from '../options/sections/logging.js';
import { STANDARD_INPUT } from '../files/read-files.js';
import { mappedStack } from '../telemetry/mapped-stack.js';
import { messageOf, OperatorError } from '../util/errors.js';
import { isOutputLost } from '../util/process/output-lost.js';
import { productVersion } from '../util/version.js';
import { EXIT, exitCodeOf } from './exit-codes.js';
import { cacheCommand, type CacheOptions } from './cache-command.js';
import { demoOriginCommand, type DemoOriginFlags } from './demo-origin-command.js';
import { explainCommand, type ExplainOptions } from './explain-command.js';
import { migrateCommand, type MigrateOptions } from './migrate-command.js';
import { purgeCommand, type PurgeOptions } from './purge-command.js';
import { runCommand, type RunFlags } from './run-command.js';
import { statusCommand, type StatusOptions } from './status-command.js';
import { translateCommand, type TranslateOptions } from './translate-command.js';
import { validateCommand, type ValidateOptions } from './validate-command.js';

/** Runs one command; resolves with the exit status. Never rejects. */
export async function runProgram(argv: readonly string[]): Promise<number> {
  let exitCode: number = EXIT.fine;
  const program = createProgram((code) => {
    exitCode = code;
  });
  try {
    await program.parseAsync([...argv], { from: 'user' });
    return exitCode;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.fine : EXIT.usage;
    process.stderr.write(`${messageOf(error)}\n`);
    return exitCodeOf(error);
  }
}

export function createProgram(exit: Exit): Command {
  const program = new Command('trickster-gateway')
    .description('A Kubernetes Gateway API and Ingress controller with a built-in caching proxy')
    .exitOverride()
    .showHelpAfterError();
  addRun(program, exit);
  addOffline(program, exit);
  addMigrate(program, exit);
  addQueryCommands(program);
  addPurge(program);
  addDemoOrigin(program);
  return program;
}

type Exit = (code: number) => void;

function addRun(program: Command, exit: Exit): void {
  program
    .command('run', { isDefault: true })
    .description('serve the objects of a cluster or of a directory of YAML files')
    .addOption(config())
    .addOption(fromEnvironment('--kubeconfig <file>', 'kubeconfig file of the cluster to serve'))
    .addOption(fromEnvironment('--source <dir>', 'serve the YAML files in this directory, without a cluster'))
    .addOption(
      fromEnvironment('--workers <n>', 'number of worker threads').argParser(
        readBy(integerWithin(1, MOST_WORKERS)),
      ),
    )
    .addOption(
      fromEnvironment(
        '--default-ssl-certificate <source>',
        'certificate for clients with a missing or unknown server name: a Secret (namespace/name) or a file',
      ),
    )
    .addOption(
      fromEnvironment('--transport <name>', 'socket implementation: auto, epoll, handle or net').argParser(
        readBy(readTransport),
      ),
    )
    .addOption(
      fromEnvironment('--wire <name>', 'former name of --transport').argParser(readBy(readTransport)),
    )
    .addOption(
      fromEnvironment('--log-level <level>', 'trace, debug, info, warn, error or silent').argParser(
        readBy(readLogLevel),
      ),
    )
    .action(async (flags: RunFlags) => {
      exit(await runCommand(flags));
    });
}

const PATHS = 'files or directories; - reads standard input';

async function standardInputFor(paths: readonly string[]): Promise<{ standardInput?: Buffer }> {
  if (!paths.includes(STANDARD_INPUT)) return {};
  if (process.stdin.isTTY) process.stderr.write('reading standard input; press Ctrl-D to finish\n');
  return { standardInput: await buffer(process.stdin) };
}

/** Commands that read files and need no running process. */
function addOffline(program: Command, exit: Exit): void {
  program
    .command('validate')
    .description('check manifests and report every problem; exit 1 on errors')
    .argument('<paths...>', PATHS)
    .option('--strict', 'also exit 1 on warnings, such as missing references and unfilled templates')
    .addOption(config())
    .action(async (paths: string[], options: ValidateOptions) => {
      const report = validateCommand(paths, { ...options, ...(await standardInputFor(paths)) });
      process.stdout.write(report.text);
      exit(report.exitCode);
    });
  program
    .command('translate')
    .description('print the configuration and statuses that manifests produce')
    .argument('<paths...>', PATHS)
    .option('-o, --output <format>', 'yaml or json', 'yaml')
    .option(
      '--add-missing-resources',
      'generate the Gateways, GatewayClasses and Services that routes reference',
    )
    .addOption(config())
    .action(async (paths: string[], options: TranslateOptions) => {
      const { text, problems, exitCode } = translateCommand(paths, {
        ...options,
        ...(await standardInputFor(paths)),
      });
      process.stdout.write(text);
      for (const problem of problems) process.stderr.write(`${problem}\n`);
      exit(exitCode);
    });
}

function addMigrate(program: Command, exit: Exit): void {
  program
    .command('migrate')
    .description(
      'convert Ingresses to a Gateway, HTTPRoutes and policies, and report what cannot be converted',
    )
    .argument('[paths...]', `${PATHS}; by default, the Ingresses of the cluster`)
    .option('--check', 'only print a summary of how many Ingresses convert unchanged')
    .option('--class <name>', 'only convert Ingresses of this class, regardless of its controller')
    .option('--gateway-class <name>', 'GatewayClass of the generated Gateways', 'trickster')
    .option('--gateway-namespace <namespace>', 'namespace of the generated Gateways', 'trickster-gateway')
    .option('-o, --output <format>', 'yaml or json', 'yaml')
    .addOption(config())
    .addOption(fromEnvironment('--kubeconfig <file>', 'kubeconfig file of the cluster to read'))
    .action(async (paths: string[], options: MigrateOptions) => {
      const { text, report, exitCode } = await migrateCommand(paths, {
        ...options,
        ...(await standardInputFor(paths)),
      });
      process.stdout.write(text);
      process.stderr.write(report);
      exit(exitCode);
    });
}

/** A backend to try the gateway with, so that a first route needs no other image. */
function addDemoOrigin(program: Command): void {
  program
    .command('demo-origin')
    .description('run a demo backend that echoes requests; responses under /cached are cacheable')
    .option('--port <port>', 'port to listen on', toPort, 8080)
    .option('--address <address>', 'address to listen on', '0.0.0.0')
    .action(async (flags: DemoOriginFlags) => {
      await demoOriginCommand(flags);
    });
}

/** Commands that ask a running process. */
function addQueryCommands(program: Command): void {
  program
    .command('explain')
    .description('show the listener, route, rule and backend that a request would use')
    .argument('<words...>', '[METHOD] URL')
    .option('-H, --header <name:value>', 'request header; can be repeated', collect, [])
    .option('-o, --output <format>', 'yaml or json', 'yaml')
    .addOption(mgmt())
    .action(async (words: string[], options: ExplainOptions) => {
      process.stdout.write(await explainCommand(words, options));
    });
  program
    .command('status')
    .description('show the conditions of all objects in a running gateway, problems first')
    .argument('[kind]', 'show only this kind')
    .option('-A, --all-namespaces', 'show all namespaces', false)
    .option('-n, --namespace <namespace>', 'show only this namespace')
    .option('-o, --output <format>', 'wide, yaml or json')
    .addOption(mgmt())
    .action(async (kind: string | undefined, options: StatusOptions) => {
      process.stdout.write(await statusCommand(kind, options));
    });
  program
    .command('cache')
    .description('show what is cached, or why a URL is a hit or a miss')
    .argument('[url]', 'absolute URL, including the query')
    .option('--host <host>', 'show only this host')
    .option('--most <n>', 'number of entries in each list', '10')
    .option('-o, --output <format>', 'json')
    .addOption(mgmt())
    .action(async (url: string | undefined, options: CacheOptions) => {
      process.stdout.write(await cacheCommand(url, options));
    });
  program
    .command('version')
    .description('print the version')
    .action(() => {
      process.stdout.write(`trickster-gateway ${productVersion()} (Node ${process.version})\n`);
    });
}

function addPurge(program: Command): void {
  program
    .command('purge')
    .description('purge cached responses from one replica or from all')
    .argument('[urls...]', 'absolute URLs, including the query; all variants are purged')
    .option('--prefix <url>', 'purge URLs with this prefix; can be repeated', collect, [])
    .option('--host <host>', 'purge all responses for this host; can be repeated', collect, [])
    .option(
      '--tag <tag>',
      'purge responses with this tag in Cache-Tag or Surrogate-Key; can be repeated',
      collect,
      [],
    )
    .option('--everything', 'purge all responses')
    .option('--soft', 'mark responses stale instead of removing them')
    .option('-n, --namespace <namespace>', 'purge only responses cached by routes in this namespace')
    .option(
      '--all-replicas',
      'purge every address that the --mgmt host resolves to, as for a headless Service',
    )
    .addOption(
      fromEnvironment('--token-file <file>', 'file with the management token; - reads standard input'),
    )
    .addOption(mgmt())
    .action(async (urls: string[], options: PurgeOptions) => {
      process.stdout.write(await purgeCommand(urls, options));
    });
}

function mgmt(): Option {
  return fromEnvironment('--mgmt <url>', 'URL of the management port').default('http://127.0.0.1:8484');
}

function collect(value: string, before: readonly string[]): readonly string[] {
  return [...before, value];
}

function config(): Option {
  return fromEnvironment('--config <file>', 'configuration file (docs/reference/configuration.md)');
}

/** A flag that `TRICKSTER_…`, named after it, can set as well; the flag wins. */
function fromEnvironment(flags: string, description: string): Option {
  const [, name = ''] = /^--([a-z-]+)/.exec(flags) ?? [];
  const variable = `TRICKSTER_${name.toUpperCase().replaceAll('-', '_')}`;
  const option = new Option(flags, description);
  // Compose files and Helm values write an unset variable as an empty one.
  return process.env[variable] === '' ? option : option.env(variable);
}

/** Flags take what the same keys of the configuration file take. */
function readBy<T>(reader: Reader<T>): (text: string) => T {
  return (text) => {
    const reading = reader(text);
    if ('problem' in reading) throw new InvalidArgumentError(reading.problem);
    return reading.value;
  };
}

function toPort(text: string): number {
  const port = Number(text);
  if (!Number.isInteger(port) || port < 1 || port > 65_535) {
    throw new InvalidArgumentError('must be a port from 1 to 65535');
  }
  return port;
}

/** For errors nobody has caught: a bug, reported in one line, and the process goes on (invariant 10). */
export function reportBug(error: unknown): void {
  if (isOutputLost(error)) return;
  const text = error instanceof Error ? mappedStack(error.stack ?? error.message) : String(error);
  const code = error instanceof OperatorError ? ` (${error.code})` : '';
  process.stderr.write(`unexpected error${code}: ${text}\n`);
}
