import { expect } from 'chai';
import { firstValueFrom } from 'rxjs';

import type { KubeClient } from '../../../../../src/control-plane/kube/client/kube-client.js';
import { configMapPageSize } from '../../../../../src/control-plane/kube/watch/config-map-source.js';
import { KubeListWatch } from '../../../../../src/control-plane/kube/watch/list-watch.js';

async function pagesOf(count: number, bytes: number): Promise<readonly number[]> {
  const left = Array<unknown>(count).fill({ data: { text: 'x'.repeat(bytes) } });
  const pages: number[] = [];
  const list = (_path: string, { limit }: { limit: number }) => {
    const items = left.splice(0, limit);
    pages.push(items.length);
    return Promise.resolve({
      items,
      resourceVersion: '1',
      ...(left.length > 0 && { continueToken: 'more' }),
    });
  };
  await firstValueFrom(
    new KubeListWatch({ list } as unknown as KubeClient, { path: '' }, Math.random, configMapPageSize).list(),
    { defaultValue: undefined },
  );
  return pages;
}

describe('a list of ConfigMaps', () => {
  it('takes few requests for small ones', async () => {
    expect(await pagesOf(5_000, 1_500)).to.have.length(11);
  });

  it('holds few large ones at a time', async () => {
    expect(await pagesOf(75, 1_000_000)).to.deep.equal([25, 25, 25]);
  });
});
