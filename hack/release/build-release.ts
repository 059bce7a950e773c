/**
 * Adds the other downloads of a release to build/release/install.yaml: the chart, the npm package, the kubectl plugin
 * for krew, the alert rules, the JSON schemas, an SBOM and checksums. The release notes go to build/release-notes.md.
 * IMAGE (`repository:version`) is the image that the chart uses by default. TAG, if set, must be `v` and the version.
 * DOWNLOAD_URL is where the downloads will be published, and REPOSITORY_URL the GitHub repository that their links lead to.
 */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { chmodSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

import { parseDocument, stringify } from 'yaml';

import { helm, run } from '../chart/helm.js';
import { writeJsonSchemas } from '../schemas/json-schemas.js';

const OUTPUT = 'build/release';
const STAGED_CHART = 'build/chart/trickster-gateway';
const STAGED_PACKAGE = 'build/package/trickster-gateway';
const RUNBOOK = 'docs/guides/runbook.md';
const { version, description, config, devDependencies } = JSON.parse(
  readFileSync('package.json', 'utf8'),
) as {
  readonly version: string;
  readonly description: string;
  readonly config: { readonly dashboardLibraries: readonly string[] };
  readonly devDependencies: Readonly<Record<string, string>>;
};
const repositoryUrl = process.env['REPOSITORY_URL'] ?? '';

/** The address of a file of this version. Unlike the site, it keeps showing that version, and needs no GitHub Pages. */
function urlOf(file: string): string {
  return repositoryUrl === '' ? file : `${repositoryUrl}/blob/v${version}/${file}`;
}

/** Makes the links of a Markdown text from `directory` work outside the repository. */
function withFullLinks(text: string, directory: string): string {
  return text.replaceAll(/(?<=\]\()(?![a-z]+:|#)[^)]+/g, (link) => urlOf(posix.join(directory, link)));
}

function rewrite(file: string, change: (text: string) => string): void {
  writeFileSync(file, change(readFileSync(file, 'utf8')));
}

function withRunbookUrl(text: string): string {
  return text.replaceAll(`: ${RUNBOOK}`, `: ${urlOf(RUNBOOK)}`);
}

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
  rewrite(`${STAGED_CHART}/values.yaml`, withRunbookUrl);
  rewrite(`${STAGED_CHART}/README.md`, (text) => withFullLinks(text, 'config/chart'));
  if (repositoryUrl !== '')
    rewrite(
      `${STAGED_CHART}/Chart.yaml`,
      (text) => text + stringify({ home: repositoryUrl, sources: [repositoryUrl] }),
    );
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

function npm(...words: string[]): string {
  return run('npm', '--prefix', STAGED_PACKAGE, ...words);
}

/** `npm sbom --omit dev` also omits what a development tool shares with the product, such as rxjs. So the tools go first. */
function stagePackage(bundled: readonly string[]): void {
  rmSync(STAGED_PACKAGE, { recursive: true, force: true });
  for (const file of ['package.json', 'package-lock.json', '.npmrc', 'LICENSE', 'dist'])
    cpSync(file, `${STAGED_PACKAGE}/${file}`, { recursive: true });
  npm('pkg', 'delete', 'devDependencies');
  for (const name of bundled.filter((each) => each in devDependencies))
    npm('pkg', 'set', `dependencies.${name}=${devDependencies[name] ?? ''}`);
  npm('install', '--package-lock-only', '--ignore-scripts', '--prefer-offline');
}

function writeSbom(): void {
  stagePackage(config.dashboardLibraries);
  const sbom = npm('sbom', '--sbom-format', 'cyclonedx', '--package-lock-only');
  writeFileSync(`${OUTPUT}/trickster-gateway-${version}.cdx.json`, sbom);
}

/** The plugin needs none of the optional native modules, so one archive serves all platforms. */
function packagePlugin(downloadUrl: string): void {
  const archive = `kubectl-trickster-${version}.tar.gz`;
  const bin = 'dist/src/kubectl-trickster.js';
  stagePackage([]);
  npm('ci', '--omit=optional', '--ignore-scripts', '--prefer-offline');
  execFileSync(process.execPath, [resolve('hack/image/prune-runtime.mjs')], { cwd: STAGED_PACKAGE });
  chmodSync(`${STAGED_PACKAGE}/${bin}`, 0o755);
  run(
    'tar',
    '-czf',
    `${OUTPUT}/${archive}`,
    '-C',
    STAGED_PACKAGE,
    'LICENSE',
    'package.json',
    'dist',
    'node_modules',
  );
  const platform = {
    selector: { matchExpressions: [{ key: 'os', operator: 'In', values: ['darwin', 'linux'] }] },
    uri: `${downloadUrl}/${archive}`,
    sha256: hash('sha256', readFileSync(`${OUTPUT}/${archive}`)),
    bin,
  };
  const manifest = {
    apiVersion: 'krew.googlecontainertools.github.com/v1alpha2',
    kind: 'Plugin',
    metadata: { name: 'trickster' },
    spec: {
      version: `v${version}`,
      shortDescription: 'Inspect trickster-gateway and purge its cache',
      description: 'Shows the problems, routes, requests and cache of all replicas of trickster-gateway.',
      caveats: 'This plugin needs Node.js 26 or later on your PATH.',
      platforms: [platform],
    },
  };
  writeFileSync(`${OUTPUT}/trickster.yaml`, stringify(manifest));
}

function bodyOf(section: string): string {
  return section.slice(section.indexOf('\n'));
}

function writeNotes(): void {
  const sections = readFileSync('CHANGELOG.md', 'utf8').split(/^## /m);
  const section = sections.find((text) => text.split(/\s/, 1)[0] === version);
  if (section === undefined) throw new Error(`CHANGELOG.md has no section for ${version}`);
  const notes = `**trickster-gateway**: ${description}. One Deployment replaces an ingress controller and the cache behind it.

New here? Start with the [quickstart](docs/getting-started/quickstart.md), or [install this release](docs/getting-started/install.md#install-from-a-release).

## Upgrading${bodyOf(sections[0] ?? '').trimEnd()}
${bodyOf(section)}`;
  writeFileSync('build/release-notes.md', withFullLinks(notes, '.'));
}

function writeChecksums(): void {
  const lines = readdirSync(OUTPUT)
    .sort()
    .map((name) => `${hash('sha256', readFileSync(`${OUTPUT}/${name}`))}  ${name}\n`);
  writeFileSync(`${OUTPUT}/SHA256SUMS`, lines.join(''));
  console.log(lines.join('').trimEnd());
}

checkTag(process.env['TAG'] ?? '');
writeNotes();
for (const name of readdirSync(OUTPUT)) if (name !== 'install.yaml') rmSync(`${OUTPUT}/${name}`);
packageChart(process.env['IMAGE'] ?? '');
run('npm', 'pack', '--silent', '--pack-destination', OUTPUT);
writeSbom();
packagePlugin(process.env['DOWNLOAD_URL'] ?? pathToFileURL(OUTPUT).href);
writeFileSync(
  `${OUTPUT}/alerts.yaml`,
  withRunbookUrl(readFileSync('config/components/alerts/prometheus-rule.yaml', 'utf8')),
);
writeJsonSchemas(OUTPUT);
writeChecksums();
