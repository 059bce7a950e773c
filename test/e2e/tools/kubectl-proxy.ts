/** Reaches the API server through `kubectl proxy`, for tools that write faster than kubectl starts. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';

/** Resolves with the URL of the proxy, which ends when this process exits. */
export async function startProxy(): Promise<string> {
  const proxy = spawn('kubectl', ['proxy', '--port=0'], { stdio: ['ignore', 'pipe', 'inherit'] });
  process.on('exit', () => proxy.kill('SIGKILL'));
  const [banner] = (await once(proxy.stdout.setEncoding('utf8'), 'data')) as [string];
  return `http://${/127\.0\.0\.1:\d+/.exec(banner)?.[0] ?? ''}`;
}
