import { expect } from 'chai';
import * as fc from 'fast-check';

import { hashText } from '../../../../../src/shared/util/hash.js';
import { MaglevTable } from '../../../../../src/engine/backends/upstream/maglev.js';
import { highest, highestByWeight } from '../../../../../src/engine/backends/upstream/rendezvous.js';

interface Member {
  readonly name: string;
  readonly hash: number;
  readonly weight: number;
}

const KEYS = Array.from({ length: 4_000 }, (_, index) => hashText(`192.0.2.${index}`));

const member = (name: string, weight = 1): Member => ({ name, weight, hash: hashText(name) });
const members = fc
  .uniqueArray(fc.ipV4(), { minLength: 2, maxLength: 40 })
  .map((names) => names.map((name) => member(`${name}:8080`)));

type Find = (among: readonly Member[]) => (key: number) => Member | undefined;

const WAYS: Readonly<Record<string, Find>> = {
  'a Maglev table': (among) => {
    const table = new MaglevTable(among);
    return (key) => table.find(key);
  },
  'rendezvous hashing': (among) => (key) => highest(among, key),
  'weighted rendezvous hashing': (among) => (key) => highestByWeight(among, key),
};

for (const [name, find] of Object.entries(WAYS)) {
  describe(`With ${name}`, function () {
    this.timeout(30_000);

    it('none of the others moves when a member goes or comes', async () => {
      await fc.assert(
        fc.property(members, (all) => {
          const [gone, ...rest] = all;
          const [before, after] = [find(all), find(rest)];
          const others = KEYS.filter((key) => before(key) !== gone);
          expect(others.filter((key) => before(key) !== after(key))).to.deep.equal([]);
        }),
        { numRuns: 30 },
      );
    });

    it('the order of the members does not matter', async () => {
      await fc.assert(
        fc.property(members, (all) => {
          const [one, other] = [find(all), find([...all].reverse())];
          for (const key of KEYS.slice(0, 200)) expect(one(key)).to.equal(other(key));
        }),
        { numRuns: 10 },
      );
    });

    it('members of equal weight get about equally much', () => {
      const all = Array.from({ length: 10 }, (_, index) => member(`10.0.0.${index}:80`));
      const found = KEYS.map(find(all));
      for (const one of all)
        expect(found.filter((each) => each === one).length / KEYS.length).to.be.within(0.08, 0.12);
    });
  });
}

for (const name of ['a Maglev table', 'weighted rendezvous hashing']) {
  it(`${name} moves none of the others, whatever the weights`, async () => {
    const weighted = fc
      .uniqueArray(fc.tuple(fc.ipV4(), fc.integer({ min: 1, max: 100 })), {
        minLength: 2,
        maxLength: 40,
        selector: ([address]) => address,
      })
      .map((all) => all.map(([address, weight]) => member(`${address}:53`, weight)));
    await fc.assert(
      fc.property(weighted, (all) => {
        const [gone, ...rest] = all;
        const [before, after] = [WAYS[name]!(all), WAYS[name]!(rest)];
        const others = KEYS.filter((key) => before(key) !== gone);
        expect(others.filter((key) => before(key) !== after(key))).to.deep.equal([]);
      }),
      { numRuns: 30 },
    );
  }).timeout(30_000);

  it(`${name} gives each member the share of its weight`, () => {
    const all = [member('a', 70), member('b', 20), member('c', 10), member('d', 0)];
    const found = KEYS.map(WAYS[name]!(all));
    const shares = all.map((one) => found.filter((each) => each === one).length / KEYS.length);
    for (const [index, { weight }] of all.entries())
      expect(shares[index]).to.be.within(weight / 100 - 0.025, weight / 100 + 0.025);
    expect(shares[3]).to.equal(0);
  });
}

it('another one is found for whom a member has failed, and always the same', () => {
  const all = ['a', 'b', 'c'].map((name) => member(name));
  const table = new MaglevTable(all);
  for (const key of KEYS.slice(0, 100)) {
    const [inTable, inRank] = [table.find(key), highest(all, key)];
    expect(table.find(key, (one) => one === inTable)).to.be.oneOf(all.filter((one) => one !== inTable));
    expect(highest(all, key, (one) => one === inRank)).to.be.oneOf(all.filter((one) => one !== inRank));
  }
});

it('a single endpoint gets every key, and an empty set gets none', () => {
  const only = member('a');
  expect(new MaglevTable([only]).find(5)).to.equal(only);
  expect(highest([only], 5)).to.equal(only);
  expect(new MaglevTable([only]).find(5, () => true)).to.equal(undefined);
  expect(highest([only], 5, () => true)).to.equal(undefined);
  expect(new MaglevTable<Member>([]).find(5)).to.equal(undefined);
  expect(highestByWeight([member('a', 0)], 5)).to.equal(undefined);
});
