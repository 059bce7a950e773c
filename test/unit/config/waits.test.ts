import { Socket } from 'node:net';

import { expect } from 'chai';
import { Test } from 'mocha';

import { messageOf } from '../../../src/shared/util/errors.js';
import { once, until, waitFor } from '../../support/until.js';

describe('a failed wait', () => {
  it('names its condition at the deadline', async () => {
    const replies: string[] = [];
    expect(await until(() => replies.length > 0, 1, 1).catch(messageOf)).to.include('replies.length > 0');
    expect(await waitFor('a reply', () => false, 1, 1).catch(messageOf)).to.equal('waited 1 ms for a reply');
  });

  it('is named by a timeout of the test that comes first, unlike a wait that has ended', async () => {
    await waitFor('the start', () => true);
    const hanging = new Test('hangs', () =>
      Promise.all([waitFor('a reply', () => new Promise(() => undefined)), once(new Socket(), 'close')]),
    );
    const error = await new Promise((resolve) => {
      hanging.timeout(1).run(resolve);
    });
    expect(messageOf(error)).to.equal(
      "Timeout of 1ms exceeded while waiting for a reply; the event 'close' of Socket",
    );
  });
});
