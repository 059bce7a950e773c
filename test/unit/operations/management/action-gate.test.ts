import { expect } from 'chai';

import { TokenGate, type TokenReviewer } from '../../../../src/operations/management/action-gate.js';
import { TemporaryDirectory } from '../../../support/temporary-directory.js';

const NOBODY: TokenReviewer = {
  review: () => Promise.resolve({ status: 403, reason: 'ann may not' }),
};

describe('TokenGate', () => {
  const directory = new TemporaryDirectory();
  const tokenFile = directory.at('tokens');
  const write = (text: string): string => directory.write('tokens', text);
  after(() => {
    directory.remove();
  });
  const statusOf = async (gate: TokenGate, authorization?: string): Promise<unknown> => {
    const admission = await gate.admit(authorization, undefined);
    return 'status' in admission ? admission.status : admission.caller;
  };

  it('is closed until somebody opens it', async () => {
    const gate = new TokenGate({ tokenFile: undefined, reviewer: undefined });
    expect(await statusOf(gate, 'Bearer undefined')).to.equal(403);
    expect(await statusOf(gate)).to.equal(403);
  });

  it('allows a client that has a token of the file, as the file is now', async () => {
    const gate = new TokenGate({ tokenFile, reviewer: undefined });
    write('first\n\n  second  \n');
    expect(await statusOf(gate, 'Bearer first')).to.equal('token file');
    expect(await statusOf(gate, 'bearer  second')).to.equal('token file');
    for (const wrong of [undefined, '', 'Bearer', 'Bearer ', 'Basic first', 'first'])
      expect(await statusOf(gate, wrong), wrong).to.equal(401);
    for (const wrong of ['Bearer firs', 'Bearer first2', 'Bearer FIRST'])
      expect(await statusOf(gate, wrong), wrong).to.equal(401);
    write('second');
    expect(await statusOf(gate, 'Bearer first')).to.equal(401);
  });

  it('denies every client by an empty or missing file', async () => {
    write('\n');
    expect(await statusOf(new TokenGate({ tokenFile, reviewer: undefined }), 'Bearer x')).to.equal(401);
    const gate = new TokenGate({ tokenFile: `${tokenFile}.gone`, reviewer: undefined });
    expect(await statusOf(gate, 'Bearer x')).to.equal(503);
  });

  it('queries the cluster about other tokens, and denies without a response', async () => {
    write('first');
    const requests: unknown[] = [];
    const reviewer: TokenReviewer = {
      review: (...query) => {
        requests.push(query);
        return Promise.resolve({ caller: 'ann' });
      },
    };
    const gate = new TokenGate({ tokenFile, reviewer });
    expect(await gate.admit('Bearer first', 'shop')).to.deep.equal({ caller: 'token file' });
    expect(await gate.admit('Bearer other', 'shop')).to.deep.equal({ caller: 'ann' });
    expect(requests).to.deep.equal([['other', 'shop']]);
    expect(await statusOf(new TokenGate({ tokenFile, reviewer: NOBODY }), 'Bearer other')).to.equal(403);
    const silent = { review: () => Promise.reject(new Error('POST: token s3cret')) };
    const admission = await new TokenGate({ tokenFile, reviewer: silent }).admit('Bearer s3cret', undefined);
    expect(admission).to.have.property('status', 503);
    expect(JSON.stringify(admission)).to.not.contain('s3cret');
  });

  it('queries the cluster about a few tokens at a time only', async () => {
    let requests = 0;
    const review = (): Promise<never> => {
      requests++;
      return new Promise(() => undefined);
    };
    const gate = new TokenGate({ tokenFile: undefined, reviewer: { review } });
    for (let i = 0; i < 8; i++) void gate.admit('Bearer x', undefined);
    expect(await statusOf(gate, 'Bearer x')).to.equal(503);
    expect(requests).to.equal(8);
  });
});
