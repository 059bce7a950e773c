import { createHash } from 'node:crypto';
import { hashSync } from 'bcryptjs';
import { expect } from 'chai';
import { verifyPassword } from '../../../../../../src/controls/authentication/basic/passwords/verify-password.js';

const LONG = 'ein sehr langes Kennwort mit Umlauten äöü und mehr als vierundsechzig Bytes Text';

/** Made by `openssl passwd` and `htpasswd -s`. */
const STORED: readonly (readonly [string, string, string])[] = [
  ['apr1', 'geheim', '$apr1$Ab3dEfgh$LUgRaJMW7FNMnUaYIaLpX/'],
  ['apr1, one letter', 'a', '$apr1$Ab3dEfgh$RdRjbwUSEj4wYSd9TELXu0'],
  ['apr1, long', LONG, '$apr1$Ab3dEfgh$aAjYFkIvwBY8drK/qSPwQ1'],
  ['md5-crypt', 'geheim', '$1$Ab3dEfgh$CX1OloCfU2e0.VLqdNpgu0'],
  ['SHA-256 crypt', 'geheim', '$5$Ab3dEfgh$x.0dU/G8Zj5douuApRRmvllIySxbHnHr/zRQSXpzmm7'],
  ['SHA-256 crypt, long', LONG, '$5$Ab3dEfgh$0DwnhLUbYI6KV/g8xbff6lDQPlurcLTFYZdjT3gfyF7'],
  [
    'SHA-512 crypt',
    'geheim',
    '$6$Ab3dEfgh$vNzYuEdZ.Mq4pMhiK1bHOFHlLX2feG0gD//K5mOk.UrAwL5O19MCgNbb/jKyl.0z5zCd29nvfqaVrHM8CTAPp/',
  ],
  [
    'SHA-512 crypt, long',
    LONG,
    '$6$Ab3dEfgh$X5jg.VYoP9vep5nJmpcnca1RLH254N.PV./pC1QJLDBwD2c/0IDFad2KZGDq15sZDaW0AxE.H8XcbLAY9aehN1',
  ],
  [
    'SHA-512 crypt with rounds',
    'geheim',
    '$6$rounds=1234$Ab3dEfgh$FgB5Vzh0lCJ569TKVAThHcOPoxbcffA5Dktk53vqKq5dRnt3uyGBS3t3/f.e9b.jBlVtEAxMNKugBQ9Q.ecqU.',
  ],
  ['SHA', 'password', '{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g='],
  ['bcrypt', 'geheim', hashSync('geheim', 4)],
  ['bcrypt as htpasswd writes it', 'geheim', hashSync('geheim', 4).replace('$2b$', '$2y$')],
  ['plain', 'geheim', 'geheim'],
];

describe('verification of a stored password', () => {
  for (const [name, password, stored] of STORED) {
    it(`knows ${name}, and that another password is wrong`, () => {
      expect(verifyPassword(password, stored)).to.equal(true);
      expect(verifyPassword(`${password}x`, stored)).to.equal(false);
      expect(verifyPassword('', stored)).to.equal(false);
    });
  }

  it('knows salted SHA', () => {
    // printf geheimsalt | openssl dgst -sha1 -binary, with the salt behind it.
    const stored = '{SSHA}' + Buffer.concat([sha1('geheimsalt'), Buffer.from('salt')]).toString('base64');
    expect(verifyPassword('geheim', stored)).to.equal(true);
    expect(verifyPassword('geheimer', stored)).to.equal(false);
  });
});

function sha1(text: string): Buffer {
  return createHash('sha1').update(text).digest();
}
