import { createHmac, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';

import { OperatorError } from '../../shared/util/errors.js';

export const LEAST_SECRET_BYTES = 32;

/**
 * The key that signs session tokens. With a key file, tokens survive a restart and are valid at every replica
 * with the same file. Otherwise each process generates its own key. Throws ERR_CONFIG_INVALID if the file is
 * unusable.
 */
export function sessionKeyOf(file: string | undefined): Buffer {
  if (file === undefined) return randomBytes(32);
  const secret = readSecret(file);
  return createHmac('sha256', secret).update('session persistence').digest();
}

function readSecret(file: string): Buffer {
  const location = 'kubernetes.defaults.sticky_secret_file';
  let secret: Buffer;
  try {
    secret = readFileSync(file);
  } catch (cause) {
    throw new OperatorError('ERR_CONFIG_INVALID', `${location}: ${file} cannot be read`, { cause });
  }
  if (secret.length >= LEAST_SECRET_BYTES) return secret;
  throw new OperatorError(
    'ERR_CONFIG_INVALID',
    `${location}: ${file} contains ${secret.length} bytes, but at least ${LEAST_SECRET_BYTES} are required`,
  );
}
