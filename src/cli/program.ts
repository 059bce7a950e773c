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
    .description('A Kubernetes Gateway API controller with an embedded caching proxy engine')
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
    .description('serve what a cluster or a directory of YAML files says')
    .addOption(config())
    .addOption(fromEnvironment('--kubeconfig <file>', 'connect to the cluster of this file'))
    .addOption(fromEnvironment('--source <dir>', 'serve the objects of this directory, without a cluster'))
    .addOption(
      fromEnvironment('--workers <n>', 'worker threads').argParser(readBy(integerWithin(1, MOST_WORKERS))),
    )
    .addOption(
      fromEnvironment(
        '--default-ssl-certificate <source>',
        'for clients who ask for no served name: Secret namespace/name, or file',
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

const PATHS = 'files and directories, - for standard input';

async function standardInputFor(paths: readonly string[]): Promise<{ standardInput?: Buffer }> {
  if (!paths.includes(STANDARD_INPUT)) return {};
  if (process.stdin.isTTY) process.stderr.write('reading standard input, Ctrl-D ends it\n');
  return { standardInput: await buffer(process.stdin) };
}

/** Commands that read files and need no running process. */
function addOffline(program: Command, exit: Exit): void {
  program
    .command('validate')
    .description('say every problem of every object; exit 1 when there is one')
    .argument('<paths...>', PATHS)
    .option('--strict', 'exit 1 for warnings as well: what is not in these files, or not filled in')
    .addOption(config())
    .action(async (paths: string[], options: ValidateOptions) => {
      const report = validateCommand(paths, { ...options, ...(await standardInputFor(paths)) });
      process.stdout.write(report.text);
      exit(report.exitCode);
    });
  program
    .command('translate')
    .description('print what would be served and what the statuses would say')
    .argument('<paths...>', PATHS)
    .option('-o, --output <format>', 'yaml or json', 'yaml')
    .option('--add-missing-resources', 'invent Gateways, classes and Services that routes name')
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
      'print Ingresses as Gateway, HTTPRoutes and policies that do the same, and say what does not come along',
    )
    .argument('[paths...]', `${PATHS}; without any, the Ingresses of the cluster`)
    .option('--check', 'only say in numbers how ready everything is')
    .option('--class <name>', 'only Ingresses of this class, whichever controller serves it')
    .option('--gateway-class <name>', 'class of the Gateways', 'trickster')
    .option('--gateway-namespace <namespace>', 'where the Gateways go', 'trickster-gateway')
    .option('-o, --output <format>', 'yaml or json', 'yaml')
    .addOption(config())
    .addOption(fromEnvironment('--kubeconfig <file>', 'the cluster to read'))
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
    .description('answer as a backend would: says what it was asked; below /cached it may be stored')
    .option('--port <port>', 'port to listen to', toPort, 8080)
    .option('--address <address>', 'address to listen to', '0.0.0.0')
    .action(async (flags: DemoOriginFlags) => {
      await demoOriginCommand(flags);
    });
}

/** Commands that ask a running process. */
function addQueryCommands(program: Command): void {
  program
    .command('explain')
    .description('say which listener, route, rule and backend a request meets, and why')
    .argument('<words...>', '[METHOD] URL')
    .option('-H, --header <name:value>', 'a header field of the request', collect, [])
    .option('-o, --output <format>', 'yaml or json', 'yaml')
    .addOption(mgmt())
    .action(async (words: string[], options: ExplainOptions) => {
      process.stdout.write(await explainCommand(words, options));
    });
  program
    .command('status')
    .description('conditions of everything that a running process knows, worst first')
    .argument('[kind]', 'only this kind')
    .option('-A, --all-namespaces', 'of all namespaces', false)
    .option('-n, --namespace <namespace>', 'only of this one')
    .option('-o, --output <format>', 'wide, yaml or json')
    .addOption(mgmt())
    .action(async (kind: string | undefined, options: StatusOptions) => {
      process.stdout.write(await statusCommand(kind, options));
    });
  program
    .command('cache')
    .description('say what is stored, by host, largest and most used; or why an address is a hit or none')
    .argument('[url]', 'a whole address, query included')
    .option('--host <host>', 'only this host')
    .option('--most <n>', 'lines in each list', '10')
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
    .description('forget stored responses, in a running process or in all replicas')
    .argument('[urls...]', 'whole addresses, query included; all variants of each')
    .option('--prefix <url>', 'addresses that begin like this; may be repeated', collect, [])
    .option('--host <host>', 'everything of a host; may be repeated', collect, [])
    .option('--tag <tag>', 'what has this tag in Cache-Tag or Surrogate-Key; may be repeated', collect, [])
    .option('--everything', 'all that is stored')
    .option('--soft', 'mark it as stale instead: it is validated, and still stands in for errors')
    .option('-n, --namespace <namespace>', 'only what routes of this namespace serve')
    .option('--all-replicas', 'ask every address that the host name of --mgmt has, as for a headless Service')
    .addOption(fromEnvironment('--token-file <file>', 'the token that permits it; - for standard input'))
    .addOption(mgmt())
    .action(async (urls: string[], options: PurgeOptions) => {
      process.stdout.write(await purgeCommand(urls, options));
    });
}

function mgmt(): Option {
  return fromEnvironment('--mgmt <url>', 'management port').default('http://127.0.0.1:8484');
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
    throw new InvalidArgumentError('must be a port, 1 to 65535');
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
