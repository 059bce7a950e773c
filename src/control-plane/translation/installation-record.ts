/**
 * The text that the leader stores for all replicas. It begins with the hostnames (`host-record.ts`). The line `classes`
 * follows with the checks that adopted classes have passed (`adopted-classes.ts`), and then the access policies
 * (`recorded-policies.ts`).
 */
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { MAX_RECORD_BYTES, RESTORED_LINE } from '../graph/conflicts/host-record.js';
import { planPolicyLines } from '../graph/policies/trickster-traffic/recorded-policies.js';

/** With the hostnames, this stays below the 1 MiB of a ConfigMap. */
const MAX_STORED_BYTES = MAX_RECORD_BYTES + 100_000;

const CLASSES_LINE = /^classes(?: (.*))?$/m;
const AFTER_HOSTNAMES = /^(?:classes\b|policy |awaited )/m;

export class InstallationRecord {
  readonly text: string;
  readonly hostnames: string;
  /** Undefined for a record without the line `classes`. */
  readonly passedChecks: readonly string[] | undefined;

  /** `previous` only saves time: equal hostnames stay the same string, which later stages compare in each pass. */
  constructor(text: string, previous?: InstallationRecord) {
    const end = text.search(AFTER_HOSTNAMES);
    const hostnames = end < 0 ? text : text.slice(0, end);
    const classes = CLASSES_LINE.exec(text.slice(hostnames.length));
    this.text = text;
    this.hostnames = hostnames === previous?.hostnames ? previous.hostnames : hostnames;
    this.passedChecks = classes ? (classes[1]?.split(' ') ?? []) : undefined;
  }

  /** The next text. A restore lasts while hostnames or policies are missing. Policies that do not fit are left out. */
  plan(hostnames: string, passedChecks: readonly string[], cluster: ClusterSnapshot): string {
    const { awaited, present } = planPolicyLines(this.text, cluster);
    const awaitsOwners = hostnames.startsWith(RESTORED_LINE);
    const awaitsPolicies = awaited.length > 0 && this.text.startsWith(RESTORED_LINE);
    const policies = [...awaited, ...(awaitsOwners || awaitsPolicies ? [] : present)].join('');
    if (hostnames === '' && passedChecks.length === 0 && policies === '') return '';
    const start = awaitsPolicies && !awaitsOwners ? RESTORED_LINE : '';
    const text = `${start}${hostnames}${['classes', ...passedChecks].join(' ')}\n${policies}`;
    return text.slice(0, text.lastIndexOf('\n', MAX_STORED_BYTES - 1) + 1);
  }
}
