import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

import { expect } from 'chai';

import { BodyChunk } from '../../../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import { PlainResponseHead } from '../../../../../../src/engine/pipeline/exchange/message/heads.js';
import { FetchStateError } from '../../../../../../src/engine/pipeline/exchange/backend/fetch-state.js';
import { takeViolations } from '../../../../../support/check-ownership.js';
import { exchangeBetween, Tap } from '../../../../../support/engine/exchange-between.js';

describe('the state of a backend fetch', () => {
  it('fails the test run if a separated response is relayed to the client', () => {
    const { exchange } = exchangeBetween({ tap: new Tap() });
    exchange.separateFetch();
    expect(() => exchange.fetch.onUpstreamHead(new PlainResponseHead(200), new BodyChunk())).to.throw(
      FetchStateError,
      'from separating to sent',
    );
    expect(takeViolations()).to.have.length(1);
  });

  it('is not checked outside the checking mode', async () => {
    const script = `
      import { exchangeBetween } from './test/support/engine/exchange-between.ts';
      const { fetch } = exchangeBetween().exchange;
      fetch.separate();
      fetch.beginElsewhere();
      console.log(fetch.isSeparate);`;
    const run = (mode: string) =>
      promisify(execFile)(
        process.execPath,
        ['--import=./hack/register-typescript.mjs', '--input-type=module', '--eval', script],
        { env: { ...process.env, TRICKSTER_DEBUG_BUFFERS: mode } },
      ).then(({ stdout }) => stdout, String);
    const [checked, unchecked] = await Promise.all([run('1'), run('')]);
    expect(checked).to.include('cannot change from separating to sent');
    expect(unchecked).to.equal('false\n');
  });
});
