import { createSocket } from 'node:dgram';

import { expect } from 'chai';

import type { Condition } from '../../../src/control-plane/apis/meta.js';
import { HTTP3_CONDITION } from '../../../src/control-plane/graph/conditions/http3.js';
import { siteOn } from '../../support/basic-objects.js';
import { describeWithHttp3 } from '../../support/client-protocols.js';
import { freePort } from '../../support/free-port.js';
import { startGateway } from '../../support/start-gateway.js';
import { once } from '../../support/until.js';

describe('the HTTP/3 condition of a running listener', function () {
  this.timeout(60_000);

  /** Also checks that the listener is programmed. */
  async function conditionOn(port: number, engine: object): Promise<Condition | undefined> {
    const gateway = await startGateway({ objects: siteOn(port, port, 'HTTP/3'), config: { engine } });
    const conditions = gateway
      .outcome!.statuses.flatMap(({ status }) => (status.shape === 'gateway' ? status.listeners : []))
      .flatMap((listener) => listener.conditions);
    await gateway.stop();
    expect(conditions.find(({ type }) => type === 'Programmed')?.status).to.equal('True');
    return conditions.find(({ type }) => type === HTTP3_CONDITION);
  }

  it('is Unavailable on a transport without QUIC', async () => {
    const condition = await conditionOn(await freePort(), { transport: 'net' });
    expect(condition).to.include({ status: 'False', reason: 'Unavailable' });
  });

  describeWithHttp3('with the libraries', () => {
    it('is Offered only if the UDP port can be bound', async () => {
      const port = await freePort();
      const other = createSocket('udp4');
      await once(other.bind(port, '127.0.0.1'), 'listening');
      const condition = await conditionOn(port, {}).finally(() => other.close());
      expect(condition).to.include({ status: 'False', reason: 'Unavailable' });
      expect(condition?.message).to.include('bind 127.0.0.1');
      expect(await conditionOn(port, {})).to.include({ status: 'True', reason: 'Offered' });
    });
  });
});
