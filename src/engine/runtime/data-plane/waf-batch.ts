import type { WafEvent, WafObservation } from '../../../shared/ir/waf-finding.js';
import { Topic } from '../../base/threads/message-bus.js';

/** What the firewalls of one worker have done since its last batch. */
export interface WafBatch {
  readonly thread: number;
  readonly requests: readonly (readonly [policy: string, result: string, count: number])[];
  /** `field` is the collection without a name, because clients choose the names. */
  readonly matches: readonly (readonly [policy: string, rule: string, field: string, count: number])[];
  readonly events: readonly WafEvent[];
  readonly observations: readonly WafObservation[];
  /** All policies whose rules cannot be loaded now. */
  readonly problems: ReadonlyMap<string, string>;
}

export const WAF_BATCHES = new Topic<WafBatch>('firewall batches');
