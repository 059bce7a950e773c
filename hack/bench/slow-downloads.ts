/**
 * Measures the memory of slow downloads and of uploads to a paused backend beside a full cache, and the speed of fast
 * transfers. The gateway is told that it has the default limit of 2 GiB, which nothing enforces. Run it in a network
 * namespace of its own. `DOWNLOADS=n`, `UPLOADS=n`; `BASELINE=DIST` adds another build.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';
import { stringify } from 'yaml';

import { launchGateway } from '../../test/support/launch-gateway.js';
import { NO_LOAD_SHEDDING } from '../../test/support/no-load-shedding.js';
import { once, waitFor } from '../../test/support/until.js';
import { makeCertificate } from './bench-certificate.js';
import { gatewayObjects, httpRoutes } from './contenders/bench-objects.js';
import { ensurePrograms } from './prerequisites.js';
import { cpuMicros, proportionalBytes } from './process-meter.js';

const MIB = 1024 * 1024;
const DOWNLOADS = Number(process.env['DOWNLOADS'] ?? 1000);
const UPLOADS = Number(process.env['UPLOADS'] ?? 500);
/** The backend pauses when it has read this much for each upload. */
const READ_BYTES = 2 * MIB;
const LIMIT_BYTES = 2048 * MIB;
/** The others hold several MiB for each download, and 1,000 would reach the kernel's `tcp_mem`. */
const PEER_DOWNLOADS = Math.min(DOWNLOADS, 100);
const DELAY_MS = 20;
const [ADDRESS, PORT, ORIGIN, MANAGEMENT] = ['10.200.0.1', 8080, 9000, 8484];

const directory = mkdtempSync(path.join(tmpdir(), 'slow-downloads-'));
const children: ChildProcess[] = [];

let bytesUntilPause = 0;
const receiver = createServer((request, response) => {
  request
    .on('end', () => response.end())
    .on('data', ({ length }: Buffer) => {
      if (request.url === '/upload/paused' && (bytesUntilPause -= length) <= 0) request.pause();
    });
});

async function shell(command: string): Promise<string> {
  return (await promisify(execFile)('sh', ['-ec', command], { maxBuffer: 16 * MIB })).stdout;
}

function start(command: string): ChildProcess {
  const child = spawn('sh', ['-c', `exec ${command}`], { stdio: ['pipe', 'pipe', 'inherit'] });
  children.push(child);
  return child;
}

async function stop(child: ChildProcess): Promise<void> {
  if (child.kill()) await once(child, 'exit');
}

function untilSuccess(command: string): Promise<void> {
  return waitFor(command, () => shell(command).then(Boolean, () => false), 50, 30_000);
}

/** The namespace of the clients, with a direct link and a delayed one. Returns the prefix for its commands. */
async function createClientNetwork(): Promise<string> {
  const { pid = 0 } = start('unshare --net sh -c "ip link add ready type bridge; exec sleep infinity"');
  const inside = `nsenter -t ${pid} -n`;
  await untilSuccess(`${inside} ip link show ready`);
  await shell(`ip addr add ${ADDRESS}/32 dev lo
    ip link add direct type veth peer name direct netns ${pid}
    ip link add delayed type bridge; ip link add far type veth peer name delayed netns ${pid}
    ip tuntap add tap0 mode tap; ip tuntap add tap1 mode tap; ip link set far master delayed; ip link set tap1 master delayed
    ip addr add 10.201.0.1/24 dev direct; ip addr add 10.202.0.1/24 dev tap0
    for link in direct delayed far tap0 tap1; do ip link set $link up; done
    ${inside} sh -ec 'ip addr add 10.201.0.2/24 dev direct; ip addr add 10.202.0.2/24 dev delayed
      ip link set direct up; ip link set delayed up
      ip route add ${ADDRESS} via 10.201.0.1; ip route add ${ADDRESS} via 10.202.0.1 metric 1'`);
  start(`vde_switch --hub --tap tap0 --sock ${directory}/vde`);
  await untilSuccess(`ls ${directory}/vde/ctl`);
  start(`wirefilter -v ${directory}/vde:tap://tap1 -d ${DELAY_MS}`);
  return inside;
}

async function startNginx(name: string, address: string, server: string): Promise<ChildProcess> {
  const file = path.join(directory, `${name}.conf`);
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (use) => `${use}_temp_path ${directory}/${use};`,
  );
  writeFileSync(
    file,
    `daemon off; pid ${file}.pid; events { worker_connections 8192; }
    http { access_log off; error_log stderr crit; client_max_body_size 0; proxy_request_buffering off; send_timeout 10m; ${temporary.join(' ')} server { ${server} } }`,
  );
  const child = start(`nginx -e stderr -c ${file}`);
  await untilSuccess(`curl -sI http://${address}/large`);
  return child;
}

/** What the kernel charges for the matching sockets: queued bytes and reserved memory. */
async function socketBytes(filter: string): Promise<number> {
  const fields = (await shell(`ss -tmnH state established '${filter}'`)).matchAll(/[(,][rwf](\d+)/g);
  return [...fields].reduce((sum, [, bytes]) => sum + Number(bytes), 0);
}

async function measureSpeed(name: string, pid: number, inside: string): Promise<void> {
  await shell(
    `${inside} sysctl -qw net.ipv4.tcp_rmem='4096 131072 16777216' net.ipv4.tcp_wmem='4096 16384 4194304'`,
  );
  for (const [link, device] of [
    [`${2 * DELAY_MS} ms round trip`, 'delayed'],
    ['no delay', 'direct'],
  ])
    for (const [kind, target] of [
      ['download', 'large'],
      ['upload', `upload/fast -T ${directory}/large`],
    ]) {
      const before = cpuMicros(pid);
      const output = await shell(
        `${inside} curl -s -m 4 --interface ${device} -o /dev/null -w '%{size_${kind}} %{speed_${kind}}' http://${ADDRESS}:${PORT}/${target} || true`,
      );
      const [bytes = 0, speed = 0] = output.split(' ').map(Number);
      const cost = ((cpuMicros(pid) - before) * 1e3) / bytes;
      console.log(
        `${name}: one ${kind}, ${link}: ${(speed / 1e6).toFixed(0)} MB/s, ${cost.toFixed(2)} CPU s/GB`,
      );
    }
}

/** Returns the process of the clients, which are still connected. */
async function measureMemory(
  name: string,
  pid: number,
  inside: string,
  [kind, count]: readonly ['download' | 'upload', number],
): Promise<ChildProcess> {
  await shell(
    `${inside} sysctl -qw net.ipv4.tcp_rmem='4096 131072 131072' net.ipv4.tcp_wmem='4096 16384 524288'`,
  );
  bytesUntilPause = kind === 'upload' ? count * READ_BYTES : 0;
  const url = `http://${ADDRESS}:${PORT}/${kind === 'upload' ? 'upload/paused' : 'large'}`;
  const clients = start(
    `${inside} ${process.execPath} ${import.meta.dirname}/slow-clients.ts ${url} ${count} ${kind}`,
  );
  await new Promise((resolve, reject) => clients.once('exit', reject).stdout?.once('data', resolve));
  await waitFor('the pause of the backend', () => bytesUntilPause <= 0, 100, 120_000);
  await wait(8000);
  const [client, backend] = [await socketBytes(`sport = ${PORT}`), await socketBytes(`dport = ${ORIGIN}`)];
  const each = (bytes: number): string => (bytes / count / MIB).toFixed(2);
  const total = ((client + backend + proportionalBytes(pid)) / MIB).toFixed(0);
  console.log(
    `${name}: ${count} slow ${kind}s: ${each(client + backend)} MiB each in the kernel (client socket ${each(client)}, backend socket ${each(backend)}); ${total} MiB with the process`,
  );
  if (clients.exitCode !== null) throw new Error(`a slow ${kind} has failed`);
  return clients;
}

async function measure(name: string, pid: number, count: number, inside: string): Promise<void> {
  await measureSpeed(name, pid, inside);
  const downloads = await measureMemory(name, pid, inside, ['download', count]);
  if (name === 'gateway') await measureSpeed(`${name}, beside them`, pid, inside);
  await stop(downloads);
  await stop(await measureMemory(name, pid, inside, ['upload', Math.ceil((UPLOADS * count) / DOWNLOADS)]));
  receiver.closeAllConnections();
}

async function measureGateway(
  name: string,
  dist: string | undefined,
  count: number,
  inside: string,
): Promise<void> {
  const [source, configuration] = [path.join(directory, name), path.join(directory, `${name}.yaml`)];
  const options = { http: PORT, https: PORT + 1, origin: ORIGIN, certificate: makeCertificate(directory) };
  const objects = [...gatewayObjects({ ...options, traffic: 'http' }), ...httpRoutes()];
  mkdirSync(source);
  const withAddress = (object: object): object =>
    'kind' in object && object.kind === 'AddressPool'
      ? { ...object, spec: { addresses: [ADDRESS] } }
      : object;
  writeFileSync(
    path.join(source, 'all.yaml'),
    objects.map((one) => stringify(withAddress(one))).join('---\n'),
  );
  const kubernetes = { defaults: { addressing: 'pool' } };
  const listeners = { default: { max_request_body_size_bytes: -1 } };
  const limit = path.join(directory, 'limit.cjs');
  writeFileSync(limit, `process.constrainedMemory = () => ${LIMIT_BYTES};`);
  writeFileSync(
    configuration,
    stringify({
      kubernetes,
      listeners,
      engine: { workers: 2, ...NO_LOAD_SHEDDING },
      mgmt: { listen_port: MANAGEMENT },
    }),
  );
  const gateway = await launchGateway(['run', '--config', configuration, '--source', source], MANAGEMENT, {
    dist,
    env: { NODE_OPTIONS: `--require ${limit}` },
  });
  try {
    if (count === DOWNLOADS) await shell(`curl -sf 'http://${ADDRESS}:${PORT}/c/small?[1-2400]' >/dev/null`);
    await measure(name, gateway.pid, count, inside);
  } finally {
    await gateway.stop();
  }
}

try {
  ensurePrograms(new Set(['nginx', 'curl', 'ss', 'vde_switch', 'wirefilter']));
  chmodSync(directory, 0o755);
  mkdirSync(path.join(directory, 'c'));
  for (const [name, bytes] of [
    ['large', 2048 * MIB],
    ['c/small', MIB / 4],
  ] as const) {
    writeFileSync(path.join(directory, name), '');
    truncateSync(path.join(directory, name), bytes);
  }
  const inside = await createClientNetwork();
  await once(
    receiver.listen({ path: `${directory}/receiver`, writableAll: true, backlog: 4096 }),
    'listening',
  );
  const origin = `127.0.0.1:${ORIGIN}`;
  await startNginx(
    'origin',
    origin,
    `listen ${origin} sndbuf=128k rcvbuf=128k; root ${directory}; sendfile on; expires 1h;
    location /upload/ { client_body_buffer_size 128k; proxy_pass http://unix:${directory}/receiver; }`,
  );
  const proxy = `listen ${ADDRESS}:${PORT}; location / { proxy_pass http://${origin}; proxy_buffering off; proxy_buffer_size 64k; proxy_buffers 4 64k; }`;
  const nginx = await startNginx('proxy', `${ADDRESS}:${PORT}`, proxy);
  await measure('nginx', nginx.pid ?? 0, PEER_DOWNLOADS, inside);
  await stop(nginx);
  if (process.env['BASELINE'])
    await measureGateway('baseline', process.env['BASELINE'], PEER_DOWNLOADS, inside);
  await measureGateway('gateway', undefined, DOWNLOADS, inside);
} finally {
  for (const child of children.toReversed()) await stop(child);
  receiver.close().closeAllConnections();
  rmSync(directory, { recursive: true });
}
