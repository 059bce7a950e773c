/** A thread that has nothing to do but to wait for the transport that another one selects, and says its name. */
import { parentPort, workerData } from 'node:worker_threads';
import { shareTransport } from '../../src/engine/transport/select-transport.js';
import { createLogger } from '../../src/shared/telemetry/logger.js';

// What the test hands over.
const transport = await shareTransport(workerData as Int32Array, 'auto', createLogger('silent'));
parentPort?.postMessage(transport.name);
