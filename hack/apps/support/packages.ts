/** Installs programs from their registries. Each function does nothing if its packages are installed already. */
import { execFileSync, spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

export const ROOT = path.resolve(import.meta.dirname, '../../..');
const DOWNLOADS = path.resolve(process.env['APPS_CACHE'] ?? path.join(ROOT, 'build/apps'));

/** With these, Debian's package scripts start no services. */
const NO_SERVICES = { DEBIAN_FRONTEND: 'noninteractive', RUNLEVEL: '1', SYSTEMD_OFFLINE: '1' };

function install(program: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): void {
  execFileSync(program, args, { stdio: ['ignore', 'ignore', 'inherit'], env: { ...process.env, ...env } });
}

/** Installs Debian packages on the machine, which needs root. */
export function installDebian(...packages: readonly string[]): void {
  const missing = packages.filter((name) => {
    const { stdout } = spawnSync('dpkg-query', ['-W', '-f=${db:Status-Status}', name], { encoding: 'utf8' });
    return stdout !== 'installed';
  });
  if (missing.length === 0) return;
  const options = ['-y', '-qq', '--no-install-recommends', '-o', 'DPkg::Lock::Timeout=300'];
  install('apt-get', ['install', ...options, ...missing], NO_SERVICES);
}

/** Returns a directory that `fill` has filled completely, now or in an earlier run with the same `key`. */
export function cachedDirectory(key: string, fill: (directory: string) => void): string {
  const directory = path.join(DOWNLOADS, `${/\w+/.exec(key)?.[0] ?? ''}-${hash('sha1', key).slice(0, 8)}`);
  const marker = `${directory}.complete`;
  if (existsSync(marker)) return directory;
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  fill(directory);
  writeFileSync(marker, key);
  return directory;
}

/** Installs PyPI packages, written as `name==version`. Returns the value for `PYTHONPATH`. */
export function installPython(...packages: readonly string[]): string {
  // Compiled modules work only with the Python that installed them.
  const python = execFileSync('python3', ['--version'], { encoding: 'utf8' });
  return cachedDirectory(`${packages.join(' ')} ${python}`, (directory) => {
    const options = ['-q', '--disable-pip-version-check', '--no-warn-conflicts', '--target', directory];
    install('python3', ['-m', 'pip', 'install', ...options, ...packages], { PIP_ROOT_USER_ACTION: 'ignore' });
  });
}

/** Installs npm packages, written as `name@version`. Returns their `node_modules` directory. */
export function installNpm(...packages: readonly string[]): string {
  const directory = cachedDirectory(packages.join(' '), (prefix) => {
    const options = ['--prefix', prefix, '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'];
    install('npm', ['install', ...options, ...packages]);
  });
  return path.join(directory, 'node_modules');
}

/** Installs conda-forge packages, written as `name=version`. Returns the directory of their programs. */
export function installConda(...packages: readonly string[]): string {
  const directory = cachedDirectory(packages.join(' '), (parent) => {
    const prefix = path.join(parent, 'env');
    install('micromamba', ['create', '-y', '-q', '-p', prefix, '-c', 'conda-forge', ...packages]);
  });
  return path.join(directory, 'env/bin');
}

/** Unpacks an archive from Maven Central, written as `group:artifact:version:type`. Returns its directory. */
export function installMaven(artifact: string): string {
  return cachedDirectory(artifact, (directory) => {
    const goal = 'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:unpack';
    const options = [`-Dartifact=${artifact}`, `-DoutputDirectory=${directory}`];
    const markers = [`-Dproject.basedir=${directory}`, '-Dmdep.overWriteReleases=true'];
    execFileSync('mvn', ['-q', '-B', goal, ...options, ...markers], { cwd: directory, stdio: 'inherit' });
  });
}
