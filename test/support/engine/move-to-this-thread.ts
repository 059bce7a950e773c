import { readFileSync } from 'node:fs';

import { CACHE_EFFECTS } from '../../../src/controls/definitions.js';
import { CONTROL_REGISTRY } from '../../../src/controls/steps.js';
import { BusNode } from '../../../src/engine/base/threads/message-bus.js';
import { configurationDelta } from '../../../src/engine/runtime/data-plane/configuration-delta.js';
import { DataPlane } from '../../../src/engine/runtime/data-plane/data-plane.js';
import type { DataPlaneInit } from '../../../src/engine/runtime/data-plane/data-plane-init.js';
import { transportFactories } from '../../../src/engine/transport/select-transport.js';
import { parseOptions } from '../../../src/options/parse-options.js';
import { dataPlaneOptions } from '../../../src/options/run-options.js';
import { EMPTY_CONFIGURATION } from '../../../src/shared/ir/proxy-configuration.js';
import { createLogger } from '../../../src/shared/telemetry/logger.js';
import { TrafficCounters } from '../../../src/shared/telemetry/traffic-counters.js';
import type { TestGateway } from '../start-gateway.js';
import { TRANSPORT_NAMES } from '../transports.js';

/** Replaces a gateway with a data plane in this thread, whose state a test can read and change. The caller closes it. */
export async function moveToThisThread(
  gateway: TestGateway,
  init: Partial<DataPlaneInit> = {},
): Promise<DataPlane> {
  const { configuration } = gateway.outcome!;
  await gateway.halt();
  const [transport = 'net'] = TRANSPORT_NAMES;
  const dataPlane = new DataPlane({
    controls: CONTROL_REGISTRY,
    cacheEffects: CACHE_EFFECTS,
    transport: transportFactories()[transport]((fault) => {
      throw new Error('the transport failed', { cause: fault });
    }),
    options: dataPlaneOptions(parseOptions(readFileSync(gateway.files.config, 'utf8'), 'test')),
    counters: new TrafficCounters(),
    logger: createLogger('silent'),
    bus: new BusNode(),
    ...init,
  });
  await dataPlane.prepare(1, [configurationDelta(EMPTY_CONFIGURATION, configuration)], []);
  await dataPlane.commit(1);
  return dataPlane;
}
