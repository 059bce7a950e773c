import { expect } from 'chai';
import { ESLint } from 'eslint';
import * as fc from 'fast-check';

import { Slot, type SlotOwner } from '../../../../../src/engine/pipeline/exchange/slot.js';

describe('slots of an exchange', () => {
  it('hold one value for each slot and exchange', async () => {
    const write = fc.tuple(fc.nat(2), fc.nat(4), fc.option(fc.integer(), { nil: undefined }));
    await fc.assert(
      fc.property(fc.array(write), (writes) => {
        const owners = Array.from({ length: 3 }, (): SlotOwner => ({ slots: undefined }));
        const slots = Array.from({ length: 5 }, () => new Slot<number>());
        const model = owners.map(() => slots.map((): number | undefined => undefined));
        for (const [owner, slot, value] of writes) {
          slots[slot]!.set(owners[owner]!, value);
          model[owner]![slot] = value;
        }
        expect(owners.map((owner) => slots.map((slot) => slot.get(owner)))).to.deep.equal(model);
      }),
    );
  });

  it('cost nothing while they are empty', () => {
    const owner: SlotOwner = { slots: undefined };
    new Slot<number>().set(owner, undefined);
    expect(owner.slots).to.equal(undefined);
  });

  it('cannot be replaced by a weak collection without a lint error [extended]', async function () {
    this.timeout(120_000);
    const rejected = [
      'new WeakMap<AuthExchange, string>();',
      'new WeakSet<Exchange>();',
      'new WeakMap<object, string>();',
      "new WeakMap<Pick<StepExchange, 'request'>, string>();",
      'new WeakMap();',
      'perObject((exchange: Exchange) => exchange.originalPath);',
    ];
    const allowed = ['new WeakMap<HttpRoute, object>();', 'perObject((rule: HttpRule): object => rule);'];
    for (const filePath of ['src/controls/waf/step.ts', 'src/engine/cache/object-cache.ts']) {
      const [result] = await new ESLint().lintText([...rejected, ...allowed].join('\n'), { filePath });
      const lines = new Set(result!.messages.map(({ line }) => line));
      expect([...lines]).to.deep.equal(rejected.map((_, index) => index + 1));
    }
  });
});
