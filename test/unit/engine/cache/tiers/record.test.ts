import { expect } from 'chai';

import {
  MAIN_LOG,
  positionAfter,
  positionOf,
  URL_LOG,
} from '../../../../../src/engine/cache/tiers/log-position.js';
import { decodeRecord, encodeRecord, RECORD_VERSION } from '../../../../../src/engine/cache/tiers/record.js';
import { SAMPLE_RESPONSE, WRITTEN_RECORDS } from '../../../../support/engine/stored-samples.js';

describe('stored records', () => {
  it('are still read as each version has written them', () => {
    for (const written of Object.values(WRITTEN_RECORDS)) {
      const record = decodeRecord('key', Buffer.from(written, 'base64'));
      expect(record?.response).to.deep.equal(SAMPLE_RESPONSE);
      expect(record?.body.toString()).to.equal('body');
    }
  });

  it('name their positions in the logs of purges in a stable form', () => {
    const positions = [positionAfter(positionOf(MAIN_LOG, 35)), positionOf(URL_LOG, 1_700_000_000_000, 1)];
    const record = encodeRecord('key', {
      response: { ...SAMPLE_RESPONSE, positions },
      body: Buffer.from('body'),
    });
    expect(record.toString()).to.contain('"positions":["00000000010","100loyw3v280000000001"]');
    expect(decodeRecord('key', record)?.response.positions).to.deep.equal(positions);
  });

  it('are written as the version specifies (else raise it, and list it in stored-data.md)', () => {
    const record = encodeRecord('key', { response: SAMPLE_RESPONSE, body: Buffer.from('body') });
    expect(record.toString('base64')).to.equal(WRITTEN_RECORDS[RECORD_VERSION]);
  });
});
