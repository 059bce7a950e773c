/** Follows the README: `make run`, two requests, and `status` through the alias. */
import { match } from 'node:assert';
import { execFileSync, spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';

const SAMPLE = 'http://127.0.0.1:8480/cached/hello';
/** Includes the installation and the build. */
const deadline = performance.now() + 900_000;

async function cacheResult() {
  const response = await fetch(SAMPLE).catch(() => undefined);
  await response?.text();
  return response?.ok ? response.headers.get('x-trickster-result') : undefined;
}

const make = spawn('make', ['run'], { stdio: ['ignore', 'ignore', 'inherit'], detached: true });
try {
  while ((await cacheResult()) === undefined) {
    if (make.exitCode !== null) throw new Error(`make run exited with ${make.exitCode}`);
    if (performance.now() > deadline) throw new Error(`${SAMPLE} does not respond with 200`);
    await sleep(200);
  }
  const result = await cacheResult();
  match(result, /status=hit/);
  execFileSync('node_modules/.bin/node', ['dist/src/main.js', 'status']);
  console.log(result);
} finally {
  if (make.exitCode === null) process.kill(-make.pid, 'SIGKILL');
}
