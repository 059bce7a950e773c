import { expect } from 'chai';

import { EndpointTable } from '../../../../../src/engine/backends/upstream/endpoint-table.js';
import { createPicker, type Member } from '../../../../../src/engine/backends/upstream/endpoint-picker.js';
import { EndpointState } from '../../../../../src/engine/backends/upstream/endpoint-state.js';
import { hashText } from '../../../../../src/shared/util/hash.js';
import type { Balancing } from '../../../../../src/shared/ir/upstream.js';
import { seededRandom } from '../../../../support/seeded-random.js';

describe('createPicker', () => {
  let now: number;
  let members: Member[];

  beforeEach(() => {
    now = 5_000_000;
    const sharedTable = new EndpointTable(EndpointTable.allocate(1, 8), 0, () => now);
    members = ['a', 'b', 'c', 'd'].map((name, row) => {
      const state = new EndpointState(sharedTable, row);
      state.reset(true);
      return { name, hash: hashText(name), weight: 1, state };
    });
  });

  const pick = (balancing: Balancing, count: number, { slowStartMs = 0, avoided = -1 } = {}): string => {
    const picker = createPicker(members, balancing, {
      slowStartMs,
      usesTable: false,
      random: seededRandom(7),
    });
    const subject = { address: '192.0.2.7' };
    return Array.from(
      { length: count },
      () => picker.pick((one) => one === members[avoided], subject)?.name ?? '-',
    ).join('');
  };
  const count = (text: string, name: string): number => text.split(name).length - 1;

  it('rr takes all in turn, except an endpoint that has just failed', () => {
    expect(new Set(pick({ method: 'rr' }, 4))).to.deep.equal(new Set('abcd'));
    expect(pick({ method: 'rr' }, 9, { avoided: 1 })).not.to.include('b');
  });

  it('lc takes an endpoint that has the fewest requests in flight, and equals in turn', () => {
    for (const index of [0, 0, 1, 2]) members[index]!.state.begin();
    expect(pick({ method: 'lc' }, 3)).to.equal('ddd');
    members[3]!.state.begin();
    expect(new Set(pick({ method: 'lc' }, 6))).to.deep.equal(new Set('bcd'));
  });

  it('lt takes an endpoint that responds fast, unless much is waiting there', () => {
    for (const [index, ms] of [40, 10, 40, 40].entries()) members[index]!.state.succeeded(ms, undefined);
    expect(pick({ method: 'lt' }, 3)).to.equal('bbb');
    for (let waiting = 0; waiting < 5; waiting++) members[1]!.state.begin();
    expect(pick({ method: 'lt' }, 3)).not.to.include('b');
  });

  it('lt takes an endpoint that has not responded yet for a fast one, and does not send it everything', () => {
    for (const { state } of members.slice(1)) state.succeeded(20, undefined);
    expect(count(pick({ method: 'lt' }, 8), 'a')).to.equal(2);
    members[0]!.state.begin();
    expect(pick({ method: 'lt' }, 8)).to.match(/^[^a]{8}$/);
  });

  it('lt takes an endpoint that fails fast for a slow one', () => {
    for (const { state } of members) state.succeeded(20, undefined);
    members[2]!.state.reset(true);
    members[2]!.state.failed(1, 500, undefined);
    expect(pick({ method: 'lt' }, 8)).to.match(/^[^c]{8}$/);
  });

  it('lt gives an endpoint its share again within 30 s of one response that took a minute', () => {
    for (const { state, name } of members) state.succeeded(name === 'a' ? 60_000 : 1, undefined);
    const picker = createPicker(
      members,
      { method: 'lt' },
      { slowStartMs: 0, usesTable: false, random: seededRandom(7) },
    );
    let picked = '';
    for (let step = 0; step < 3_200; step++) {
      now += 10;
      const busy = Array.from({ length: 8 }, () => {
        const member = picker.pick(() => false, undefined)!;
        member.state.begin();
        return member;
      });
      for (const { state, name } of busy) {
        state.succeeded(1, undefined);
        state.end();
        if (step < 500) expect(name).not.to.equal('a');
        if (step >= 3_000) picked += name;
      }
    }
    expect(count(picked, 'a') / picked.length).to.be.within(0.2, 0.3);
  });

  it('lt does not take an endpoint that hangs for ever faster', () => {
    for (const { state } of members) state.succeeded(20, undefined);
    for (let waiting = 0; waiting < 3; waiting++) members[0]!.state.begin();
    now += 50_000;
    for (const { state } of members.slice(1)) state.succeeded(20, undefined);
    expect(pick({ method: 'lt' }, 8)).to.match(/^[^a]{8}$/);
  });

  it('p2c gives the busiest nothing and leaves out nobody else', () => {
    for (let waiting = 0; waiting < 9; waiting++) members[0]!.state.begin();
    const picked = pick({ method: 'p2c' }, 300);
    expect(picked).not.to.include('a');
    for (const name of 'bcd') expect(count(picked, name)).to.be.within(60, 140);
  });

  it('hrw gives a client the same one, and another when that has failed', () => {
    const home = pick({ method: 'hrw' }, 1);
    expect(pick({ method: 'hrw' }, 5)).to.equal(home.repeat(5));
    const avoided = members.findIndex(({ name }) => name === home);
    expect(pick({ method: 'hrw' }, 1, { avoided })).not.to.equal(home);
  });

  it('gives an endpoint that has just come little at first, and all of its share in the end', () => {
    members[0]!.state.reset(false);
    now += 1_000;
    const slow = { slowStartMs: 10_000 };
    expect(count(pick({ method: 'rr' }, 400, slow), 'a')).to.be.within(2, 25);
    now += 4_000;
    expect(count(pick({ method: 'rr' }, 400, slow), 'a')).to.be.within(35, 75);
    now += 6_000;
    expect(count(pick({ method: 'rr' }, 400, slow), 'a')).to.equal(100);
  });

  for (const method of ['lc', 'lt', 'p2c'] as const) {
    it(`${method} gives an endpoint that has just come a part of its share, with little to do and with much`, () => {
      const slow = { slowStartMs: 10_000 };
      for (const { state } of members) state.succeeded(20, undefined);
      members[0]!.state.reset(false);
      members[0]!.state.succeeded(20, undefined);
      now += 3_000;
      expect(count(pick({ method }, 400, slow), 'a')).to.be.within(10, 50);
      for (const { state } of members.slice(1)) for (let waiting = 0; waiting < 10; waiting++) state.begin();
      for (let waiting = 0; waiting < 4; waiting++) members[0]!.state.begin();
      expect(pick({ method }, 400, slow)).not.to.include('a');
    });
  }
});
