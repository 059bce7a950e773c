import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';

import type { FilesState } from '../../control-plane/files/files-state.js';
import type { Inconclusive } from '../diff/finding.js';

/** An encrypted file is skipped, but it may hold a policy. So `diff` needs the same bytes on both sides. */
export function encryptedChanges(before: FilesState, after: FilesState): readonly Inconclusive[] {
  const [old = [], changed = []] = [before, after].map(({ problems }) =>
    problems
      .filter(({ isEncrypted }) => isEncrypted)
      .map(({ file }) => ({ file, digest: hash('sha256', readFileSync(file)) })),
  );
  const [oldDigests, newDigests] = [old, changed].map((files) => new Set(files.map(({ digest }) => digest)));
  return [...old, ...changed]
    .filter(({ digest }) => !(oldDigests?.has(digest) && newDigests?.has(digest)))
    .map(({ file }) => ({ subject: file, reason: 'it is encrypted, so its change was not compared' }));
}
