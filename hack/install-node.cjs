/**
 * Provides `node_modules/.bin/node`: the version that package.json pins, or else the running Node.js if it is recent
 * enough. A dependency cannot do this: npm 12 skips its install script, and a platform without a build would fail `npm ci`.
 */
const { spawnSync } = require('node:child_process');
const { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync } = require('node:fs');
const path = require('node:path');

const { config, engines } = require('../package.json');

const MODULES = path.resolve(__dirname, '../node_modules');
const BINARY = path.join(MODULES, 'node/bin/node');
const LINK = path.join(MODULES, '.bin/node');
const PLATFORM = `${process.platform}-${process.arch}`;
const PACKAGE = PLATFORM === 'darwin-arm64' ? `node-bin-${PLATFORM}` : `node-${PLATFORM}`;
const OLDEST = Number(engines.node.replace('>=', ''));

/** A build can be installed and still not start, for example on musl. */
function isPinned(binary) {
  return spawnSync(binary, ['--version'], { encoding: 'utf8' }).stdout?.trim() === `v${config.node}`;
}

/** Returns the reason of a failure. */
function installPinned() {
  const directory = mkdtempSync(path.join(MODULES, '.node-'));
  const flags = ['--global=false', '--ignore-scripts', '--no-audit', '--no-fund', '--prefix', directory];
  const { stderr } = spawnSync('npm', ['install', ...flags, `${PACKAGE}@${config.node}`], {
    encoding: 'utf8',
  });
  const binary = path.join(directory, 'node_modules', PACKAGE, 'bin/node');
  const isInstalled = isPinned(binary);
  if (isInstalled) renameSync(binary, BINARY);
  rmSync(directory, { recursive: true });
  return isInstalled ? undefined : (/code (\w+)/.exec(stderr)?.[1] ?? 'it does not start');
}

function link(target, name) {
  rmSync(name, { force: true });
  symlinkSync(target, name);
}

for (const file of [BINARY, LINK]) mkdirSync(path.dirname(file), { recursive: true });
const failure = isPinned(BINARY) ? undefined : installPinned();
if (failure) {
  const problem = `Node.js ${config.node} could not be installed from the npm package ${PACKAGE} (${failure})`;
  if (Number.parseInt(process.versions.node, 10) < OLDEST) {
    console.error(`Install Node.js ${OLDEST} or later: this is ${process.versions.node}, and ${problem}.`);
    process.exit(1);
  }
  console.error(`${problem}, so Node.js ${process.versions.node} is used until the next npm ci.`);
  if (process.execPath !== BINARY) link(process.execPath, BINARY);
}
link(path.relative(path.dirname(LINK), BINARY), LINK);
