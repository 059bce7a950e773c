import { unwatchFile, watchFile } from 'node:fs';

import { Observable } from 'rxjs';

/**
 * Emits when a file was written, replaced or removed. It is looked at every `pollMs`, through links: that finds what
 * notifications miss, such as a mounted ConfigMap, whose directory is swapped by a link above it.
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
