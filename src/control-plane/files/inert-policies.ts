import { changedKeys } from '../../shared/util/collections/differences.js';
import { sortProblems, type FileProblem } from './file-problem.js';
import type { FileReading } from './file-reading.js';
import type { FilesState } from './files-state.js';

/**
 * Finds policies of other products that target objects of this gateway. What they configure, such as a login
 * or a limit, is not enforced here, which would otherwise go unnoticed until it matters.
 */
export function inertPolicies({
  files,
  objects,
}: Pick<FilesState, 'files' | 'objects'>): readonly FileProblem[] {
  const problems = [...files].flatMap(([file, { foreign }]) =>
    foreign.flatMap(({ line, targets, ...object }) => {
      const target = targets.find((key) => objects.has(key));
      if (target === undefined) return [];
      const [kind = '', ...name] = target.split('/');
      const message = `is not supported by trickster-gateway: ${kind} ${name.join('/')} is served without it`;
      return [{ severity: 'warning' as const, file, line, object, path: '', message }];
    }),
  );
  return sortProblems(problems);
}

/** The incremental form. Usually no file has such a policy. */
export function watchInertPolicies(): (state: FilesState) => readonly FileProblem[] {
  let last: FilesState['files'] = new Map();
  const withForeign = new Map<string, FileReading>();
  return ({ files, objects }) => {
    for (const file of changedKeys(last, files)) {
      const reading = files.get(file);
      if (reading && reading.foreign.length > 0) withForeign.set(file, reading);
      else withForeign.delete(file);
    }
    last = files;
    return withForeign.size === 0 ? [] : inertPolicies({ files: withForeign, objects });
  };
}
