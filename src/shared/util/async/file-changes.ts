import { unwatchFile, watchFile } from 'node:fs';

import { Observable } from 'rxjs';

/**
 * Emits when a file is written, replaced or removed. The file is polled every `pollMs`, following links. Polling finds
 * changes that notifications miss, as in a mounted ConfigMap, whose directory is swapped through a symbolic link.
 */
export function fileChanges(path: string, pollMs: number): Observable<void> {
  return new Observable((subscriber) => {
    const onChange = (): void => {
      subscriber.next();
    };
    watchFile(path, { interval: pollMs, persistent: false }, onChange);
    subscriber.add(() => {
      unwatchFile(path, onChange);
    });
  });
}
