import { expect } from 'chai';

import {
  chooseEndpoint,
  defaultPickers,
} from '../../../../../src/engine/backends/upstream/choose-endpoint.js';
import { RoundRobin } from '../../../../../src/engine/backends/upstream/endpoint-picker.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';

describe('the endpoint of a range query', () => {
  it('stays the same, except for the repeat of a fetch that may hang', () => {
    const members = [1, 2, 3].map((port) => ({ endpoint: { address: '192.0.2.1', port } }));
    const rotations = { near: new RoundRobin(members, 0), far: undefined };
    const { client, request } = new FakeExchange();
    for (let queryHash = 0; queryHash < 20; queryHash++) {
      const [first, second, repeat] = [false, false, true].map((isRepeat) => {
        const subject = { client, request, queryHash, tap: { isRepeat } };
        return chooseEndpoint(defaultPickers(rotations, subject), undefined, subject);
      });
      expect(first).to.equal(second).and.not.equal(repeat);
    }
  });
});
