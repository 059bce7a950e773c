import { expect } from 'chai';
import { of } from 'rxjs';

import { publishKeys } from '../../../../src/control-plane/secrets/publish-keys.js';
import { SESSION_KEYS, TICKET_KEYS } from '../../../../src/engine/runtime/data-plane/topics.js';
import { BusNode } from '../../../../src/engine/base/threads/message-bus.js';
import { ThreadChannel } from '../../../../src/engine/base/threads/thread-channel.js';
import { deliver, FakePort } from '../../../support/engine/fake-ports.js';
import { until } from '../../../support/until.js';

describe('publishKeys', () => {
  it('gives a worker the keys of all replicas, and new keys for TLS tickets again and again', async () => {
    const [main, worker] = [new BusNode(), new BusNode()];
    const ports = [new FakePort(), new FakePort()] as const;
    const session: (readonly string[])[] = [];
    const tickets = new Set<string>();
    worker.subscribe(SESSION_KEYS, (keys) => session.push(keys));
    worker.subscribe(TICKET_KEYS, (keys) => tickets.add(keys));
    main.join(new ThreadChannel(ports[0]));
    worker.join(new ThreadChannel(ports[1]));
    const published = publishKeys(main, {
      sessionKey: Buffer.from('own'),
      sharedKeys$: of([Buffer.from('new'), Buffer.from('old')] as const),
      ticketKeysMs: 1,
      onError: (error) => {
        throw error;
      },
    });
    await deliver(...ports);
    const hex = (text: string): string => Buffer.from(text).toString('hex');
    expect(session).to.deep.equal([[hex('own')], [hex('new'), hex('old'), hex('own')]]);
    await until(() => ports[0].posted.length > 0);
    published.unsubscribe();
    await deliver(...ports);
    expect(tickets.size).to.be.greaterThan(1);
    for (const keys of tickets) expect(keys).to.match(/^[0-9a-f]{96}$/);
  });
});
