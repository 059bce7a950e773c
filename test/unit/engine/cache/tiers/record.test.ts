import { expect } from 'chai';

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

  it('are written as the version specifies (else raise it, and name the commit in CONTRIBUTING.md)', () => {
    const record = encodeRecord('key', { response: SAMPLE_RESPONSE, body: Buffer.from('body') });
    expect(record.toString('base64')).to.equal(WRITTEN_RECORDS[RECORD_VERSION]);
  });
});
