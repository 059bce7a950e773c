/**
 * load-balancer --port N --health-port N NODE…: a TCP load balancer on 127.0.0.1:80 that sends connections round-robin to
 * the accepted nodes, and never retries. It accepts or removes a node 20 s after the result of its health check has changed.
 */
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';

const NOTICE_MS = 20_000;
const CHECK_MS = 500;

const { values, positionals: nodes } = parseArgs({
  allowPositionals: true,
  options: { port: { type: 'string' }, 'health-port': { type: 'string' } },
});
const accepted = new Set<string>();
let turn = 0;

function log(node: string, event: string): void {
  const others = [...accepted].filter((other) => other !== node).length;
  console.log(`${new Date().toISOString()} ${node} ${event}; other accepted nodes: ${others}`);
}

async function passesCheck(node: string): Promise<boolean> {
  try {
    const response = await fetch(`http://${node}:${values['health-port']}/healthz`);
    await response.arrayBuffer();
    return response.ok;
  } catch {
    return false;
  }
}

async function watch(node: string): Promise<never> {
  let isPassing = false;
  let changedAt = 0;
  for (;;) {
    if ((await passesCheck(node)) !== isPassing) {
      isPassing = !isPassing;
      changedAt = performance.now();
      log(node, isPassing ? 'passes its check' : 'fails its check');
    }
    if (isPassing !== accepted.has(node) && performance.now() - changedAt >= NOTICE_MS) {
      if (isPassing) accepted.add(node);
      else accepted.delete(node);
      log(node, isPassing ? 'is accepted' : 'is removed');
    }
    await sleep(CHECK_MS);
  }
}

createServer({ allowHalfOpen: true }, (client) => {
  const host = [...accepted][turn++ % accepted.size];
  if (host === undefined) {
    client.resetAndDestroy();
    return;
  }
  // The client sees and counts every failure.
  pipeline(
    client,
    connect({ host, port: Number(values.port), allowHalfOpen: true }),
    client,
    () => undefined,
  );
}).listen(80, '127.0.0.1');
await Promise.all(nodes.map(watch));
