import { distinctUntilChanged, map, scan, shareReplay, type Observable } from 'rxjs';

import type { ObjectMaps } from '../apis/cluster-snapshot.js';
import { KINDS, type Kind } from '../apis/kinds.js';
import type { ObjectsByKind } from '../apis/objects.js';
import type { ResourceSource } from '../kube/watch/resource-source.js';
import { foldFiles, NO_FILES } from './fold-files.js';
import type { FilesState } from './files-state.js';
import { NEWEST } from './tracked-object.js';
import { DEFAULT_TIMING, watchFiles, type WatchTiming } from './watch-files.js';

/*
 * Replaces the API server with files. It watches a directory of YAML and JSON, and emits a snapshot for each kind, as a
 * Reflector does, together with the problems of the files. Objects are defaulted, validated and versioned as by the API
 * server. An error rejects only the change to that object: its last valid version stays, and other objects are
 * unaffected. Interpreting the objects is left to the graph.
 */

export interface FileSourceOptions {
  readonly timing?: WatchTiming;
}

/** The objects in a directory or one file, watched while there is a subscriber. */
export class FileSource {
  readonly state$: Observable<FilesState>;

  constructor(root: string, { timing = DEFAULT_TIMING }: FileSourceOptions = {}) {
    this.state$ = watchFiles(root, timing).pipe(
      scan((state, files) => foldFiles(state, files, NEWEST), NO_FILES),
      shareReplay({ bufferSize: 1, refCount: true }),
    );
  }

  sourceOf<K extends Kind>(kind: K): ResourceSource<ObjectsByKind[K]> {
    return {
      kind,
      snapshots$: this.state$.pipe(
        map(({ cluster }: { readonly cluster: ObjectMaps }) => cluster[kind]),
        distinctUntilChanged(),
      ),
    };
  }

  /** One source for each kind. */
  sources(): readonly ResourceSource[] {
    return KINDS.map(({ kind }) => this.sourceOf(kind));
  }
}
