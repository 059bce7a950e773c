import { compareText } from '../../shared/util/collections/collections.js';
import { type Diff, type Finding, FINDING_KINDS, type Inconclusive } from './finding.js';

/** Collects findings. Those that differ only in their paths become one, with the first example. */
export class FindingSet {
  readonly #findings = new Map<string, { readonly finding: Finding; readonly paths: Set<string> }>();
  readonly #inconclusive = new Map<string, Inconclusive>();

  add(finding: Finding): void {
    const { kind, subject, message, before, after } = finding;
    const key = JSON.stringify([kind, subject, message, before, after]);
    const known = this.#findings.get(key) ?? { finding, paths: new Set() };
    for (const path of finding.paths) known.paths.add(path);
    this.#findings.set(key, known);
  }

  addInconclusive(subject: string, reason: string): void {
    this.#inconclusive.set(`${subject} ${reason}`, { subject, reason });
  }

  toDiff(): Diff {
    const findings = [...this.#findings.values()].map(({ finding, paths }) => ({
      ...finding,
      paths: [...paths].sort(),
    }));
    const rank = ({ kind }: Finding): number => FINDING_KINDS.indexOf(kind);
    return {
      findings: findings.sort((a, b) => rank(a) - rank(b) || compareText(a.subject, b.subject)),
      inconclusive: [...this.#inconclusive.values()],
    };
  }
}
