/** The entry point of a worker thread: a data plane with the access controls, which the main thread directs. */
import { setImmediate } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';

import { cgroupDirectory, readContainerMemory } from '../../shared/util/process/container-memory.js';
import { createLog } from '../../shared/telemetry/logger.js';
import { TrafficCounters } from '../../shared/telemetry/traffic-counters.js';
import { releaseCompileCache } from '../../shared/util/process/compile-cache.js';
import { collectWhenIdle, compactHeap } from '../../shared/util/process/heap.js';
import { flushAccessLog } from '../../engine/observability/access-log/access-log-writer.js';
import { CONNECTION_STATES } from '../../engine/observability/nginx/connection-states.js';
import { TAKE_NGINX_BATCH } from '../../engine/observability/nginx/nginx-recorder.js';
import { DataPlane } from '../../engine/runtime/data-plane/data-plane.js';
import { joinQueues } from '../../engine/pipeline/exchange/queue/queue-memory.js';
import { EndpointTable, joinRows } from '../../engine/backends/upstream/endpoint-table.js';
import { BusNode } from '../../engine/base/threads/message-bus.js';
import { ThreadChannel } from '../../engine/base/threads/thread-channel.js';
import { DescriptorSet } from '../../engine/transport/epoll/descriptor-set.js';
import { shareTransport, transportFactories } from '../../engine/transport/select-transport.js';
import { joinBuffers } from '../../engine/runtime/workers/shared-buffers.js';
import {
  ADJUST,
  COMMIT,
  CONNECT_TIER,
  DISCARD,
  DRAIN,
  INSPECT,
  MISSES,
  QUERIES,
  PREPARE,
  PURGE,
  STAGE,
  START,
  SURVEY,
  type WorkerData,
} from '../../engine/runtime/workers/protocol.js';
import type { ConfigurationDelta } from '../../engine/runtime/data-plane/configuration-delta.js';
import { TerminationLock } from '../../engine/base/threads/termination-lock.js';
import { memoryBudget } from '../../shared/util/memory-budget.js';
import { Heartbeat } from '../../engine/base/threads/heartbeat.js';
import { CONTROL_REGISTRY } from '../../controls/steps.js';
import type { DataPlaneInit } from '../../engine/runtime/data-plane/data-plane-init.js';
import { WARM_UP } from '../warm-up/sample-site.js';
import { warmUp } from '../warm-up/warm-up.js';
import { askMainThread } from '../external-names/grant-messages.js';
import { hostDialer } from '../../engine/transport/host-dialer.js';
import { shareLookups } from './share-lookups.js';

/** With this many clients, real traffic warms the worker up, and needs the CPU. */
const BUSY_CONNECTIONS = 8;

if (!parentPort) throw new Error('this file is the entry of a worker thread');

// Only `WorkerHandle` starts this file.
const data = workerData as WorkerData;
const { counters, peers, options, share, transportChoice, endpoints, sessions, descriptors, lock } = data;
memoryBudget.join(data.budget);
const log = createLog(options.logLevel);
const logger = log.logger.child({ component: 'engine' });

const factories = transportFactories(new DescriptorSet(descriptors));
const transport = await shareTransport(transportChoice, options.transport, logger, {
  ...factories,
  epoll: (report) => new TerminationLock(lock).hold(() => factories.epoll(report)),
});
const { maxQueueDelayMs = 0 } = options;
const overload = maxQueueDelayMs > 0 ? transport.overload : undefined;
if (overload) overload.limitMs = maxQueueDelayMs;
const bus = new BusNode();
hostDialer.grants.findUngranted = askMainThread(bus);
shareLookups(bus);
const cgroup = cgroupDirectory();
const init: DataPlaneInit = {
  controls: CONTROL_REGISTRY,
  cacheEffects: data.cacheEffects,
  transport,
  overload,
  options,
  counters: new TrafficCounters(counters),
  peers: peers.map((memory) => new TrafficCounters(memory)),
  logger,
  bus,
  share,
  endpoints: new EndpointTable(endpoints, share.thread),
  sessions,
  descriptorLimit: data.descriptorLimit,
  readMemory: cgroup === undefined ? undefined : () => readContainerMemory(cgroup),
};
const dataPlane = new DataPlane(init);

// Invariant 10: no input ends the process. A fault that got here is a bug: it is logged, and the thread keeps serving.
process.on('uncaughtException', (error) => {
  logger.error({ err: error }, 'unexpected error in a worker');
});

new Heartbeat(data.heartbeat).start();
const channel = new ThreadChannel(parentPort);
bus.join(channel);
channel.respond(START, () => transport.name);
const staged: ConfigurationDelta[] = [];
channel.respond(STAGE, async (part) => {
  staged.push(part);
  // Otherwise Node would read the next message, if it has already arrived, before any socket.
  await setImmediate();
});
channel.respond(PREPARE, async ({ revision, delta, rows, counts, queues, endpoints: endpointRows }) => {
  try {
    const parts = [...staged.splice(0), delta];
    joinBuffers(parts, counts);
    const rowsOf = new Map(endpointRows);
    const changed = parts.flatMap(({ upstreams }) => upstreams?.upserts ?? []);
    joinQueues(changed, queues);
    for (const upstream of changed) joinRows(upstream, rowsOf.get(upstream.key));
    await dataPlane.prepare(revision, parts, rows);
  } catch (error) {
    logger.error({ err: error }, 'revision cannot be served');
    throw error;
  }
});
let hasServed = false;
channel.respond(COMMIT, (revision) => {
  // The worker's sockets are not open yet.
  if (!hasServed) {
    releaseCompileCache();
    compactHeap();
    collectWhenIdle();
  }
  hasServed = true;
  return dataPlane.commit(revision);
});
channel.respond(WARM_UP, (order) => warmUp(init, order, () => dataPlane.connections < BUSY_CONNECTIONS));
channel.respond(DISCARD, () => {
  staged.length = 0;
  dataPlane.discard();
});
channel.respond(ADJUST, (live) => {
  log.setLevel(live.logLevel);
  dataPlane.adjust(live);
});
const { administration } = dataPlane;
channel.respond(PURGE, (request) => administration.purge(request));
channel.respond(SURVEY, (request) => administration.survey(request));
channel.respond(MISSES, (namespace) => administration.misses(namespace));
channel.respond(QUERIES, () => administration.queries());
channel.respond(CONNECTION_STATES, () => dataPlane.connectionStates());
channel.respond(TAKE_NGINX_BATCH, () => dataPlane.nginxRecorder?.take());
channel.respond(INSPECT, ({ url, namespace }) => administration.inspect(url, namespace));
channel.respond(CONNECT_TIER, ({ cache, ...connection }) => {
  dataPlane.connectTier(cache, connection);
  return undefined;
});
channel.respond(DRAIN, async ({ timeoutMs }) => {
  await dataPlane.drain(timeoutMs);
  // Aborted exchanges end, and are logged, in the next event loop iteration.
  await setImmediate();
  flushAccessLog();
});
