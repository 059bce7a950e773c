import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import type { DataPlane } from '../../../src/engine/runtime/data-plane/data-plane.js';
import { TrafficCounters } from '../../../src/shared/telemetry/traffic-counters.js';
import { cgroupDirectory, readContainerMemory } from '../../../src/shared/util/process/container-memory.js';
import { BASIC_OBJECTS } from '../../support/basic-objects.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { once, until } from '../../support/until.js';
import { moveToThisThread } from '../../support/engine/move-to-this-thread.js';

const MIB = 1024 * 1024;

describe('a container close to its memory limit', () => {
  const held: ServerResponse[] = [];
  const origin = createServer(({ url }, response) => {
    if (url === '/download') held.push(response);
    else response.end();
  });
  let directory: string;
  let gateway: TestGateway;
  let dataPlane: DataPlane;
  const counters = new TrafficCounters();
  let reads = 0;

  const site = (namespace: string) => [
    k8s.httpRoute(`${namespace}/web`, { name: 'gw', namespace: 'infra' }, [k8s.ruleTo('web')], {
      hostnames: [`${namespace}.test`],
    }),
    k8s.serviceAt(`${namespace}/web`, (origin.address() as AddressInfo).port),
  ];

  /** Writes the files of a cgroup with a limit of 2 GiB. The figures are in MiB. */
  function setUsage(anon: number, sock: number, file = 0): void {
    const stat = { anon, file, sock, file_mapped: 1, inactive_file: file / 2, active_file: file / 2 };
    const lines = Object.entries(stat).map(([name, mib]) => `${name} ${mib * MIB}\n`);
    writeFileSync(join(directory, 'memory.max'), `${2048 * MIB}\n`);
    writeFileSync(join(directory, 'memory.current'), `${(anon + sock + file) * MIB}\n`);
    writeFileSync(join(directory, 'memory.stat'), lines.join(''));
  }

  const send = (namespace: string, path = '/') =>
    sendRequest(gateway.ports, { host: `${namespace}.test`, path });

  async function statusesAt(...usage: Parameters<typeof setUsage>): Promise<readonly number[]> {
    setUsage(...usage);
    const before = reads;
    await until(() => reads > before);
    return [(await send('files')).status, (await send('shop')).status];
  }

  before(async () => {
    directory = mkdtempSync(join(tmpdir(), 'cgroup-'));
    setUsage(800, 0);
    await once(origin.listen(0, '127.0.0.1'), 'listening');
    gateway = await startGateway({
      objects: ({ http }) => [
        ...BASIC_OBJECTS,
        k8s.gateway('infra/gw', [
          { name: 'http', port: http, protocol: 'HTTP', allowedRoutes: { namespaces: { from: 'All' } } },
        ]),
        ...site('files'),
        ...site('shop'),
      ],
    });
    dataPlane = await moveToThisThread(gateway, {
      counters,
      readMemory: () => {
        reads++;
        return readContainerMemory(directory);
      },
    });
  });

  after(async () => {
    await dataPlane.close();
    await gateway.stop();
    origin.close();
    rmSync(directory, { recursive: true });
  });

  it('refuses the namespace with the downloads first and then all, but ends no download', async () => {
    const downloads = Array.from({ length: 10 }, () => send('files', '/download'));
    await until(() => held.length === downloads.length);
    expect(await statusesAt(800, 1050)).to.eql([503, 200]);
    expect(counters.readCause('memory-limit')).to.equal(1);
    expect(await statusesAt(800, 1200)).to.eql([503, 503]);
    expect(await statusesAt(800, 900)).to.eql([200, 200]);
    for (const response of held) response.end();
    expect(new Set((await Promise.all(downloads)).map(({ status }) => status))).to.eql(new Set([200]));
  });

  it('refuses nothing if cached data or the page cache fill it', async () => {
    expect(await statusesAt(1950, 10)).to.eql([200, 200]);
    expect(await statusesAt(2046.75, 1)).to.eql([200, 200]);
    expect(await statusesAt(800, 600, 640)).to.eql([200, 200]);
  });

  it('is recognized only with cgroup v2 and a limit', () => {
    const file = join(directory, 'cgroup');
    writeFileSync(file, '4:memory:/pod\n');
    expect(cgroupDirectory(file)).to.equal(undefined);
    writeFileSync(file, '0::/kubepods/pod\n');
    expect(cgroupDirectory(file)).to.equal('/sys/fs/cgroup/kubepods/pod');
    writeFileSync(join(directory, 'memory.max'), 'max\n');
    expect(readContainerMemory(directory)).to.equal(undefined);
  });
});
