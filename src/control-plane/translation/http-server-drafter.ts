import { listDifference } from '../../shared/util/collections/differences.js';
import { updateSortedArray } from '../../shared/util/collections/update-sorted.js';
import {
  draftHttpServers,
  hasSeveralGateways,
  type RoutesOfListener,
  type ServerDraft,
} from './http-servers.js';

/** Drafts the servers of one socket in successive passes. With one Gateway, a listener affects only the server of its hostname. */
export class HttpServerDrafter {
  /** Undefined if the drafts cannot be updated. */
  #members: readonly RoutesOfListener[] | undefined;
  #drafts: readonly ServerDraft[] = [];

  draft(members: readonly RoutesOfListener[]): readonly ServerDraft[] {
    const before = this.#members;
    this.#members = hasSeveralGateways(members) ? undefined : members;
    if (!before || !this.#members) return (this.#drafts = draftHttpServers(members));
    const { removed, added } = listDifference(before, members);
    const changes = new Map<string, ServerDraft | undefined>();
    for (const { listener } of [...removed, ...added]) changes.set(listener.hostname, undefined);
    for (const draft of draftHttpServers(members.filter(({ listener }) => changes.has(listener.hostname))))
      changes.set(draft.hostname, draft);
    return (this.#drafts = updateSortedArray(this.#drafts, changes, ({ hostname }) => hostname));
  }
}
