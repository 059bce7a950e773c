import { type FileProblem, sortProblems } from './file-problem.js';
import type { FilesState } from './files-state.js';
import { isTemplate, TEMPLATE } from './templates.js';

/** The problems that keep an object of the files out of the snapshot, for commands that report no other warnings. */
export function omittedObjects({ files, problems }: FilesState): readonly FileProblem[] {
  const skipped = [...files].flatMap(([file, { foreign }]) =>
    foreign.flatMap(({ line, policy, ...object }) => {
      const hasUnknownTarget =
        policy?.restriction &&
        isTemplate(JSON.stringify([policy.metadata.namespace, policy.targetRefs, policy.targetSelectors]));
      const message = hasUnknownTarget ? TEMPLATE : reasonForSkipping(object.kind);
      return message === undefined
        ? []
        : { severity: 'warning' as const, file, line, object, path: '', message };
    }),
  );
  return sortProblems([
    ...problems.filter(
      ({ severity, template, isDuplicate }) => severity === 'error' || (template ?? isDuplicate),
    ),
    ...skipped,
  ]);
}

/** `kind` is the label that `identify` gives an object that is not read. */
function reasonForSkipping(kind: string): string | undefined {
  if (kind === 'Ingress of extensions') return 'is left out: convert it to networking.k8s.io/v1';
  return /^encrypted (?:Ingress|Gateway|ListenerSet|\w+Route|\w*(?:Security|Traffic|Authorization|Auth|TLS|Cache)Policy)$/.test(
    kind,
  )
    ? 'is left out: decrypt it first'
    : undefined;
}
