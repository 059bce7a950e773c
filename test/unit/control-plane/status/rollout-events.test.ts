import { expect } from 'chai';

import type { Service } from '../../../../src/control-plane/apis/core/service.js';
import { RolloutEvents } from '../../../../src/control-plane/status/rollout-events.js';
import type { Upstream } from '../../../../src/shared/ir/upstream.js';

describe('RolloutEvents', () => {
  const cluster = {
    Service: new Map([['shop/app', { metadata: { name: 'app', namespace: 'shop' } } as Service]]),
  };
  let events: RolloutEvents;

  function messagesAt(versions: readonly string[], nowMs = 0): readonly string[] {
    const upstreams = [80, 81].map((port): Upstream => ({
      key: `Service/shop/app/${port}~a`,
      protocol: 'http',
      endpoints: [],
      connectTimeoutMs: 1,
      versions,
    }));
    return events.of(upstreams, cluster, nowMs).map(({ message }) => message);
  }

  beforeEach(() => {
    events = new RolloutEvents();
  });

  it('reports a version once for all ports, when another has replaced it', () => {
    expect([['1'], [], ['1'], ['1', '2'], []].flatMap((versions) => messagesAt(versions))).to.deep.equal([]);
    expect(messagesAt(['2'])).to.deep.equal([
      'Cached responses of version 1 are stale, except immutable ones. The Service now runs version 2',
    ]);
    expect(messagesAt(['2'], 3_600_000), 'for a later leader').to.deep.equal([]);
  });

  it('reports a canary each time it is withdrawn', () => {
    expect(
      [['1', '2'], ['1'], ['1', '2'], ['1']].map((versions) => messagesAt(versions).length),
    ).to.deep.equal([0, 1, 0, 1]);
  });
});
