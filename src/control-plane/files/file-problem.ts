import type { ProblemRecord } from '../../shared/causes/problem-message.js';
import type { KubernetesObject } from '../apis/meta.js';
import { compareText } from '../../shared/util/collections/collections.js';

/** What is wrong with a file or with an object in it. */
export interface FileProblem extends Partial<Pick<ProblemRecord, 'id' | 'field' | 'effect' | 'fix'>> {
  /** A `warning` may be valid in a cluster, or once a value is filled in. A `note` is information about valid input. */
  readonly severity: 'error' | 'warning' | 'note';
  readonly file: string;
  /** Starts at 1. Absent if the problem concerns the whole file. */
  readonly line?: number;
  /** Identifies the object, as far as it could be read. */
  readonly object?: { readonly kind: string; readonly namespace?: string; readonly name?: string };
  /** The field at fault, such as `spec.rules[0].name`; `''` for the object as a whole. */
  readonly path: string;
  /** The rest of a sentence that the path begins: `must start with "/"`. */
  readonly message: string;
  /** What could not be read may restrict access, and nothing fails closed in its place. */
  readonly mayRestrict?: true;
  /** The file is a template as a whole, or the object has an unexpanded placeholder. */
  readonly template?: 'file' | 'value';
  /** The document is encrypted or is no mapping, and nothing shows that it is a manifest. */
  readonly mayBeOfOtherProgram?: true;
  readonly isEncrypted?: true;
  /** Another definition of the same object applies instead of this one. */
  readonly isDuplicate?: true;
}

/** `shop/route.yaml:12: HTTPRoute shop/cart: spec.rules[0].name must be …` */
export function formatProblem({ severity, file, line, object, path, message }: FileProblem): string {
  const location = line === undefined ? file : `${file}:${line}`;
  const parts = [location, ...(severity === 'error' ? [] : [severity]), ...(object ? [nameOf(object)] : [])];
  return `${parts.join(': ')}: ${path === '' ? message : `${path} ${message}`}`;
}

/** How a problem names an object. */
export function problemNameOf({ kind, metadata }: KubernetesObject): NonNullable<FileProblem['object']> {
  const { namespace, name } = metadata;
  return { kind, name, ...(namespace !== undefined && { namespace }) };
}

function nameOf({ kind, namespace, name }: NonNullable<FileProblem['object']>): string {
  if (name === undefined) return kind;
  return namespace === undefined ? `${kind} ${name}` : `${kind} ${namespace}/${name}`;
}

/** Sorts by file and line, and by name for objects on the same line. */
export function sortProblems(problems: readonly FileProblem[]): readonly FileProblem[] {
  return [...problems].sort(
    (a, b) =>
      compareText(a.file, b.file) ||
      (a.line ?? 0) - (b.line ?? 0) ||
      compareText(a.path, b.path) ||
      compareText(a.object ? nameOf(a.object) : '', b.object ? nameOf(b.object) : ''),
  );
}
