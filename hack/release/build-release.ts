/**
 * Adds the other downloads of a release to build/release/install.yaml: the chart, the npm package, an SBOM and checksums.
 * IMAGE (`repository:version`) is the image that the chart uses by default. TAG, if set, must be `v` and the version.
 */
import { hash } from 'node:crypto';
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';

import { parseDocument } from 'yaml';

import { helm, run } from '../chart/helm.js';

const OUTPUT = 'build/release';
const STAGED_CHART = 'build/chart/trickster-gateway';
const STAGED_PACKAGE = 'build/sbom/trickster-gateway';
const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { readonly version: string };

function checkTag(tag: string): void {
  if (tag !== '' && tag !== `v${version}`)
    throw new Error(`The tag is ${tag}, but package.json has version ${version}`);
}

function packageChart(image: string): void {
  rmSync(STAGED_CHART, { recursive: true, force: true });
  cpSync('config/chart', STAGED_CHART, { recursive: true });
  if (image !== '') {
    if (!image.endsWith(`:${version}`)) throw new Error(`IMAGE must end with :${version}`);
    const values = parseDocument(readFileSync(`${STAGED_CHART}/values.yaml`, 'utf8'));
    values.setIn(['image', 'repository'], image.slice(0, -`:${version}`.length));
    writeFileSync(`${STAGED_CHART}/values.yaml`, values.toString());
  }
  helm(
    'package',
    STAGED_CHART,
    '--version',
    version,
    '--app-version',
    version,
    '--destination',
    'build/chart',
  );
  // The npm package has the name that helm gives to the chart.
  cpSync(`build/chart/trickster-gateway-${version}.tgz`, `${OUTPUT}/trickster-gateway-chart-${version}.tgz`);
}

/** `npm sbom --omit dev` also omits what a development tool shares with the product, such as rxjs. So the tools go first. */
function writeSbom(): void {
  rmSync(STAGED_PACKAGE, { recursive: true, force: true });
  for (const file of ['package.json', 'package-lock.json', '.npmrc'])
    cpSync(file, `${STAGED_PACKAGE}/${file}`);
  const npm = (...words: string[]): string => run('npm', '--prefix', STAGED_PACKAGE, ...words);
  npm('pkg', 'delete', 'devDependencies');
  npm('install', '--package-lock-only', '--ignore-scripts');
  const sbom = npm('sbom', '--sbom-format', 'cyclonedx', '--package-lock-only');
  writeFileSync(`${OUTPUT}/trickster-gateway-${version}.cdx.json`, sbom);
}

function writeChecksums(): void {
  const lines = readdirSync(OUTPUT)
    .sort()
    .map((name) => `${hash('sha256', readFileSync(`${OUTPUT}/${name}`))}  ${name}\n`);
  writeFileSync(`${OUTPUT}/SHA256SUMS`, lines.join(''));
  console.log(lines.join('').trimEnd());
}

checkTag(process.env['TAG'] ?? '');
for (const name of readdirSync(OUTPUT)) if (name !== 'install.yaml') rmSync(`${OUTPUT}/${name}`);
packageChart(process.env['IMAGE'] ?? '');
run('npm', 'pack', '--silent', '--pack-destination', OUTPUT);
writeSbom();
writeChecksums();
