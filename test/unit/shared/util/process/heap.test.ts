import { execFileSync, spawnSync } from 'node:child_process';
import { expect } from 'chai';
import { V8_FLAGS } from '../../../../../src/shared/util/process/heap.js';

/** What a new process prints, in MB. */
function megabytes(program: string): number[] {
  const whole = `
    import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';
    import { collectWhenIdle, compactHeap, configureV8 } from './src/shared/util/process/heap.ts';
    const many = () => Array.from({ length: 2e6 }, (_, n) => ({ n }));
    const young = () => getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space').space_size;
    ${program}`;
  const words = [
    '--no-warnings',
    '--import',
    './hack/register-typescript.mjs',
    '--input-type=module',
    '--eval',
    whole,
  ];
  const printed = execFileSync(process.execPath, words, { encoding: 'utf8', env: { NODE_V8_COVERAGE: '' } });
  return printed.split(' ').map((bytes) => Number(bytes) / 1e6);
}

describe('heaps', () => {
  it('are limited by flags that this V8 knows', () => {
    const { status, stderr } = spawnSync(process.execPath, [...V8_FLAGS, '-e', '0'], { encoding: 'utf8' });
    expect(stderr).to.equal('');
    expect(status).to.equal(0);
  });

  it('keep their space for young objects while all of them survive [extended]', () => {
    const [before = 0, after] = megabytes(
      'configureV8(); const was = young(); many(); console.log(was, young());',
    );
    expect(after).to.be.at.most(2 * before);
    expect(megabytes('many(); console.log(young());')[0]).to.be.above(4 * before);
  });

  it('lose the garbage of a burst once the thread is idle', () => {
    const [before = 0, after] = megabytes(`
      const used = () => getHeapStatistics().used_heap_size;
      collectWhenIdle(200);
      globalThis.all = many();
      const was = used();
      globalThis.all = undefined;
      // V8's own collection of an idle heap would begin after 8 s.
      for (let waited = 0; waited < 6 && used() > was / 3; waited++) await new Promise((done) => setTimeout(done, 1000));
      console.log(was, used());`);
    expect(after).to.be.below(before / 3);
  });

  it('are given back as far as they hold garbage', () => {
    const [before = 0, after] = megabytes(`
      const size = () => getHeapStatistics().total_physical_size;
      const thinned = (all) => ((globalThis.was = size()), all.filter(({ n }) => n % 100 === 0));
      globalThis.some = (() => thinned(many()))();
      compactHeap();
      console.log(was, size());`);
    expect(after).to.be.below(before / 3);
  });
});
