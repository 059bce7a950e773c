/**
 * The entry point of the thread that verifies passwords. A hash takes a tenth of a second, which must not
 * block other requests.
 */
import { parentPort } from 'node:worker_threads';
import { ThreadChannel } from '../../../../engine/base/threads/thread-channel.js';
import { VERIFY } from './password-verifier.js';
import { verifyPassword } from './verify-password.js';

if (!parentPort) throw new Error('this file is the entry of a thread');
new ThreadChannel(parentPort).respond(VERIFY, ({ password, stored }) => verifyPassword(password, stored));
