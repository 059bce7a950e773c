/**
 * Builds the package when npm packs it or installs it from git: `prepare` is the only script that npm runs in both
 * cases. `make` builds by itself, when a source has changed, and an image has no sources yet when it installs.
 */
const { execFileSync } = require('node:child_process');
const { existsSync, rmSync } = require('node:fs');

if (process.env.BUILT_BY_MAKE === undefined && existsSync('src')) {
  // Windows has no make, and links need a privilege there.
  const node = process.platform === 'win32' ? process.execPath : 'node_modules/.bin/node';
  if (node !== process.execPath) require('./install-node.cjs');
  // What an older build has left is not part of the package.
  rmSync('dist', { recursive: true, force: true });
  execFileSync(node, ['node_modules/typescript-native/bin/tsc', '-p', 'tsconfig.build.json'], {
    stdio: 'inherit',
  });
  for (const part of ['main', 'worker', 'dashboard'])
    execFileSync(node, [`hack/bundle-${part}.mjs`], { stdio: 'inherit' });
}
