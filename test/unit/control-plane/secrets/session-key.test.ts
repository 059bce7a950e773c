import { expect } from 'chai';

import { sessionKeyOf } from '../../../../src/control-plane/secrets/class-session-keys.js';
import { parseOptions } from '../../../../src/options/parse-options.js';
import { translationSettings } from '../../../../src/app/translation/translation-settings.js';
import { TemporaryDirectory } from '../../../support/temporary-directory.js';

describe('the key of session persistence', () => {
  let directory: TemporaryDirectory;

  beforeEach(() => {
    directory = new TemporaryDirectory();
  });

  afterEach(() => {
    directory.remove();
  });

  it('is new for each process without a file', () => {
    expect(sessionKeyOf(undefined)).to.have.length(32);
    expect(sessionKeyOf(undefined).equals(sessionKeyOf(undefined))).to.equal(false);
  });

  it('comes from the file, so that a restart and other replicas have the same', () => {
    const file = directory.write('good', 's'.repeat(32));
    const options = parseOptions(
      `kubernetes: {defaults: {sticky_secret_file: ${JSON.stringify(file)}}}`,
      'test',
    );
    expect(() => translationSettings(options)).to.not.throw();
    const key = sessionKeyOf(options.kubernetes.stickySecretFile);
    expect(sessionKeyOf(file).equals(key)).to.equal(true);
    expect(sessionKeyOf(directory.write('other', 't'.repeat(32))).equals(key)).to.equal(false);
    expect(key.toString('latin1'), 'never the secret itself').to.not.contain('s'.repeat(32));
  });

  it('is refused when it is short or not there', () => {
    const short = directory.write('short', 'x'.repeat(31));
    expect(() => sessionKeyOf(short)).to.throw(
      /sticky_secret_file: .*short contains 31 bytes, but at least 32/,
    );
    expect(() => sessionKeyOf(directory.at('absent'))).to.throw(
      /sticky_secret_file: .*absent cannot be read/,
    );
  });
});
