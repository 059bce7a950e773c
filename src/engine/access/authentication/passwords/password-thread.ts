/** Entry of the thread that verifies passwords: a hash takes a tenth of a second, and requests cannot wait for that. */
import { parentPort } from 'node:worker_threads';
import { ThreadChannel } from '../../../threads/thread-channel.js';
import { VERIFY } from './password-verifier.js';
import { verifyPassword } from './verify-password.js';

if (!parentPort) throw new Error('this file is the entry of a thread');
new ThreadChannel(parentPort).respond(VERIFY, ({ password, stored }) => verifyPassword(password, stored));
