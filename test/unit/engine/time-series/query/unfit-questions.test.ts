import { expect } from 'chai';

import { UnfitQuestions } from '../../../../../src/engine/time-series/query/unfit-questions.js';

describe('UnfitQuestions', () => {
  it('leaves a question to the backend for a minute when its answer was of no use twice', () => {
    const questions = new UnfitQuestions();
    questions.add('a', 'time-zone', 0);
    expect(questions.find('a', 1)).to.equal(undefined);
    questions.add('a', 'time-zone', 1000);
    expect(questions.find('a', 60_999)).to.equal('time-zone');
    expect(questions.find('a', 61_000)).to.equal(undefined);
    expect(questions.find('b', 1)).to.equal(undefined);
    questions.remove('a');
    questions.add('a', 'status-503', 2000);
    expect(questions.find('a', 2001)).to.equal(undefined);
  });
});
