import { compareText } from '../../shared/util/collections/collections.js';
import {
  type Change,
  type Comparison,
  type Diff,
  type Finding,
  FINDING_KINDS,
  type FindingKind,
  type Inconclusive,
} from './finding.js';

/** Collects findings. Those that differ only in their paths become one, with the first example. */
export class FindingSet {
  readonly #findings = new Map<string, { readonly finding: Finding; readonly paths: Set<string> }>();
  readonly #inconclusive = new Map<string, Inconclusive>();

  add(finding: Finding): void {
    const { kind, subject, message, before, after, values } = finding;
    // A rewritten path differs for each request, so it does not keep findings apart.
    const key = JSON.stringify([
      kind,
      subject,
      message,
      before,
      after,
      values?.filter(({ field }) => !field.endsWith('rewrite')),
    ]);
    const known = this.#findings.get(key) ?? { finding, paths: new Set() };
    for (const path of finding.paths) known.paths.add(path);
    this.#findings.set(key, known);
  }

  /** `concerns` are the kinds of findings that may be missing. */
  addInconclusive(subject: string, reason: string, concerns: readonly FindingKind[] = FINDING_KINDS): void {
    const key = `${subject} ${reason}`;
    const all = [...concerns, ...(this.#inconclusive.get(key)?.concerns ?? [])];
    if (all.length > 0)
      this.#inconclusive.set(key, {
        subject,
        reason,
        concerns: FINDING_KINDS.filter((kind) => all.includes(kind)),
      });
  }

  addComparison({ changes, doubts }: Comparison, context: Omit<Finding, keyof Change>): void {
    for (const change of changes) this.add({ ...change, ...context });
    for (const { reason, concerns } of doubts) this.addInconclusive(context.subject, reason, concerns);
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
