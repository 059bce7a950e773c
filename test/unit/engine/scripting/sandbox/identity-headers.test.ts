import { expect } from 'chai';

import { FilterCall } from '../../../../../src/engine/scripting/sandbox/filter-call.js';
import { OPERATION } from '../../../../../src/engine/scripting/sandbox/prelude.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';

const RESERVED =
  `SSL-Client-Verify SSL-Client-Subject-DN ssl_client_cert X-Forwarded-For X-Forwarded-Client-Cert
  Client-Cert Client-Cert-Chain X-Client-Cert X-SSL-Cert X-SSL-Client-DN x_ssl_client_verify
  X-Original-URI Forwarded X-Real-IP Via CDN-Loop X-User x_user`.split(/\s+/);

describe('a filter that changes request headers', () => {
  function change(operation: number, name: string) {
    const exchange = new FakeExchange();
    const { fields } = exchange.request;
    exchange.caller = { user: 'ann', principal: 'ann', identity: ['x-user', 'ann'] };
    fields.set(name.toLowerCase(), 'before');
    const problem = new FilterCall('onRequest', exchange).call(operation, name, 'after');
    return { problem, values: fields.getAll(name.toLowerCase()) };
  }

  for (const name of RESERVED)
    it(`cannot set, extend or delete ${name}`, () => {
      for (const operation of [OPERATION.set, OPERATION.append, OPERATION.delete]) {
        const { problem, values } = change(operation, name);
        expect(values).to.deep.equal(['before']);
        expect(problem).to.contain('only the gateway can set');
      }
    });

  it('can set a header with a similar name', () => {
    expect(change(OPERATION.set, 'Via-Team')).to.deep.equal({ problem: undefined, values: ['after'] });
  });
});
