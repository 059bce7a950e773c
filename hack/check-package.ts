/**
 * Installs the package as its users do, from a packed file and from a git URL, each into a folder of its own outside of
 * the checkout, and gets a response through it. Ends with `N passed, N failed`.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';

const ROOT = process.cwd();
const URL_OF_DASHBOARD = 'http://127.0.0.1:8484/trickster/dashboard/main.js';
const URL_OF_SAMPLE = 'http://127.0.0.1:8480/cached/package';
/** The longest that a start may take on a busy machine, in ms. */
const START_MS = 60_000;

function npm(directory: string, ...words: string[]): string {
  return execFileSync('npm', words, {
    cwd: directory,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
}

/** Runs `trickster-gateway` of a folder with the sample, until the sample responds. */
async function responseThrough(directory: string): Promise<string> {
  const bin = path.join(directory, 'node_modules/.bin');
  const gateway = spawn(
    path.join(bin, 'trickster-gateway'),
    ['run', '--config', 'standalone.yaml', '--source', 'standalone'],
    {
      cwd: directory,
      stdio: 'inherit',
      env: { ...process.env, PATH: `${path.dirname(process.execPath)}:${process.env['PATH'] ?? ''}` },
    },
  );
  const ended = new Promise<never>((_, reject) => {
    gateway.once('exit', (code) => {
      reject(new Error(`trickster-gateway ended with ${String(code)}`));
    });
  });
  try {
    const response = await Promise.race([ended, responseWithin(START_MS)]);
    if (!(await fetch(URL_OF_DASHBOARD)).ok) throw new Error('the package has no dashboard');
    await checkFirewall();
    execFileSync(process.execPath, [path.join(bin, 'kubectl-trickster'), '--version']);
    const testFilter = [path.join(bin, 'trickster-gateway'), 'test-filter', 'filters/signed-url.test.yaml'];
    execFileSync(process.execPath, testFilter, { cwd: directory });
    if (!existsSync(path.join(directory, 'node_modules/trickster-gateway/types/filter.d.ts')))
      throw new Error('the package has no declarations for filters');
    return response;
  } finally {
    const stopped = ended.catch(() => undefined);
    gateway.kill();
    await stopped;
  }
}

/** Inspection runs in a child process with an entry point of its own. */
async function checkFirewall(): Promise<void> {
  const options = { headers: { host: 'firewall.localhost' } };
  const request = get(`${URL_OF_SAMPLE}?q=%3Cscript%3E`, options);
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  if (response.resume().statusCode !== 403)
    throw new Error(
      `the firewall responds with ${String(response.statusCode)}; it needs hack/install-packages.sh`,
    );
}

async function responseWithin(ms: number): Promise<string> {
  const deadline = performance.now() + ms;
  for (;;) {
    try {
      const response = await fetch(URL_OF_SAMPLE);
      if (response.status === 200) return await response.text();
      throw new Error(`status ${response.status}`);
    } catch (error) {
      if (performance.now() > deadline)
        throw new Error(`waited ${ms} ms for status 200 from ${URL_OF_SAMPLE}`, { cause: error });
    }
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

async function check(name: string, source: string): Promise<boolean> {
  const directory = mkdtempSync(path.join(tmpdir(), 'package-'));
  try {
    writeFileSync(path.join(directory, 'package.json'), '{ "private": true }\n');
    cpSync('examples', directory, { recursive: true });
    cpSync('hack/image/firewall.yaml', path.join(directory, 'standalone/firewall.yaml'));
    npm(
      directory,
      'install',
      '--no-audit',
      '--no-fund',
      '--loglevel=error',
      // npm 12 refuses git URLs by default.
      '--allow-git=all',
      source,
    );
    const reply = await responseThrough(directory);
    console.log(`ok   ${name}: ${reply.trim()}`);
    return true;
  } catch (error) {
    console.log(`FAIL ${name}: ${error instanceof Error ? error.message : String(error)}`);
    return false;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

const packs = mkdtempSync(path.join(tmpdir(), 'packed-'));
const packed = npm(ROOT, 'pack', '--silent', '--pack-destination', packs).trim().split('\n').at(-1) ?? '';
const results = [
  await check('from a packed file', path.join(packs, packed)),
  await check('from a git URL', `git+file://${ROOT}`),
];
rmSync(packs, { recursive: true });
const passed = results.filter(Boolean).length;
console.log(`${String(passed)} passed, ${String(results.length - passed)} failed`);
process.exitCode = passed === results.length ? 0 : 1;
