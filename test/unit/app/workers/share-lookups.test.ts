import { expect } from 'chai';

import { shareLookups } from '../../../../src/app/workers/share-lookups.js';
import { CACHE_EFFECTS } from '../../../../src/controls/definitions.js';
import { CONTROL_REGISTRY } from '../../../../src/controls/steps.js';
import { BusNode } from '../../../../src/engine/base/threads/message-bus.js';
import { DataPlane } from '../../../../src/engine/runtime/data-plane/data-plane.js';
import { hostDialer } from '../../../../src/engine/transport/host-dialer.js';
import { transportFactories } from '../../../../src/engine/transport/select-transport.js';
import { parseOptions } from '../../../../src/options/parse-options.js';
import { dataPlaneOptions } from '../../../../src/options/run-options.js';
import { createLogger } from '../../../../src/shared/telemetry/logger.js';
import { TrafficCounters } from '../../../../src/shared/telemetry/traffic-counters.js';

describe('shareLookups', () => {
  const { resolver } = hostDialer;
  const { onLookup } = resolver;
  after(() => (resolver.onLookup = onLookup));

  it('still tells the other workers after a second data plane has run, as in a warm-up', async () => {
    const sent: unknown[] = [];
    const bus = new BusNode();
    bus.join({ notify: (message) => sent.push(message), onBusMessage: () => undefined });
    shareLookups(bus);
    await new DataPlane({
      controls: CONTROL_REGISTRY,
      cacheEffects: CACHE_EFFECTS,
      transport: transportFactories().net(() => undefined),
      options: dataPlaneOptions(parseOptions('', 'the test')),
      counters: new TrafficCounters(),
      logger: createLogger('silent'),
      bus: new BusNode(),
    }).close();
    resolver.onLookup?.('api.test', ['192.0.2.2']);
    expect(JSON.stringify(sent)).to.include('192.0.2.2');
  });
});
