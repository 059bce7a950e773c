/**
 * A worker's part of the warm-up. V8 interprets code until it has run some thousand times, which makes the first
 * requests several times as expensive. Separate data planes therefore serve sample traffic on loopback first. They share
 * the compiled code with the real data plane, but no configuration, cache, counter, log or message.
 */
import { withoutRoutineCauses } from '../../shared/causes/report-cause.js';
import { SharedCaches } from '../../engine/cache/stores/shared/shared-caches.js';
import { BlockSink } from '../../engine/observability/access-log/access-log-writer.js';
import type { ConfigurationDelta } from '../../engine/runtime/data-plane/configuration-delta.js';
import type { DataPlaneInit } from '../../engine/runtime/data-plane/data-plane-init.js';
import { DataPlane } from '../../engine/runtime/data-plane/data-plane.js';
import { BusNode } from '../../engine/base/threads/message-bus.js';
import { CounterRows } from '../../engine/runtime/workers/counter-rows.js';
import { Overload } from '../../engine/transport/overload.js';
import { createLogger } from '../../shared/telemetry/logger.js';
import { TrafficCounters } from '../../shared/telemetry/traffic-counters.js';
import { LOOPBACK, SampleOrigin, unusedPort } from './sample-origin.js';
import type { WarmUpOrder } from './sample-site.js';
import { type SamplePorts, sendSampleTraffic } from './sample-traffic.js';

const CACHES = { default: { maxSizeBytes: 2 ** 20, maxObjectSizeBytes: 2 ** 16 } };

/** Resolves with the number of requests served. Ends early once `isNeeded` returns false. */
export async function warmUp(
  real: DataPlaneInit,
  { site, limitMs }: WarmUpOrder,
  isNeeded: () => boolean,
): Promise<number> {
  const deadline = performance.now() + limitMs;
  const overload = new Overload();
  // The garbage is left to V8, because a forced collection discards hidden classes and the code compiled for them.
  return withoutRoutineCauses(async () => {
    const origin = await SampleOrigin.listen();
    const planes: DataPlane[] = [];
    const open = async (): Promise<SamplePorts> => {
      const counters = new TrafficCounters();
      const plane = samplePlane(real, counters, overload);
      planes.push(plane);
      const own = structuredClone(site);
      const ports = await moveToLoopback(own, origin.port);
      await plane.prepare(1, [own], new CounterRows().assign(own, [counters]));
      // Otherwise the requests would go to whichever program has taken the port.
      for (const [, outcome] of await plane.commit(1))
        if (outcome.state === 'failed') throw new Error(outcome.message);
      return ports;
    };
    try {
      // V8 specializes code for a closure unless it has seen two that are both alive. The second data plane is created
      // before any traffic, like the real one, so that V8 also sees the first use of its empty lists and tables.
      return await sendSampleTraffic([await open(), await open()], { deadline, isNeeded, overload });
    } finally {
      await Promise.all(planes.map((plane) => plane.close()));
      origin.close();
    }
  });
}

function samplePlane(real: DataPlaneInit, counters: TrafficCounters, overload: Overload): DataPlane {
  return new DataPlane({
    ...real,
    overload: real.overload && overload,
    options: { ...real.options, caches: CACHES, tracers: {}, reusePort: false },
    counters,
    peers: [],
    logger: createLogger('silent'),
    accessLogSink: new BlockSink(() => undefined),
    bus: new BusNode(),
    share: new SharedCaches(CACHES, 1).shareOf(0),
    endpoints: undefined,
    sessions: undefined,
    readMemory: undefined,
  });
}

/** Changes the objects in place, because copies would have other hidden classes. */
async function moveToLoopback(site: ConfigurationDelta, originPort: number): Promise<SamplePorts> {
  const ports = { http: await unusedPort(), https: await unusedPort() };
  for (const listener of site.listeners?.upserts ?? [])
    Object.assign(listener, {
      address: LOOPBACK,
      port: listener.protocol === 'tls' ? ports.https : ports.http,
    });
  for (const { endpoints } of site.upstreams?.upserts ?? [])
    for (const endpoint of endpoints) Object.assign(endpoint, { address: LOOPBACK, port: originPort });
  return ports;
}
