import { expect } from 'chai';

import { parseDuration } from '../../../../../src/shared/util/text/duration.js';
import { nearest } from '../../../../../src/shared/util/text/nearest.js';

describe('parseDuration', () => {
  for (const [text, milliseconds] of [
    ['0s', 0],
    ['250ms', 250],
    ['1m30s', 90_000],
    ['1.5h', 5_400_000],
    ['1d', 86_400_000],
    ['10', undefined],
    ['', undefined],
    ['-1s', undefined],
    ['1 s', undefined],
    ['1x', undefined],
  ] as const) {
    it(`reads ${text === '' ? 'nothing' : text}`, () => {
      expect(parseDuration(text)).to.equal(milliseconds);
    });
  }
});

describe('nearest', () => {
  it('finds the word that was meant', () => {
    expect(nearest('replcas', ['replicas', 'selector'])).to.equal('replicas');
    expect(nearest('hostName', ['hostname'])).to.equal('hostname');
  });

  it('finds none among words that are not alike', () => {
    expect(nearest('colour', ['kubernetes', 'caches'])).to.equal(undefined);
  });
});
