import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import { includesScope, storingScopeOf } from '../../../shared/ir/storing-scope.js';
import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import type { ResponseTerms } from './verdicts.js';

const MAX_EARLIER_SCOPES = 32;

/**
 * The settings of a policy that decide for which requests responses are stored. An entry from before an edit of the
 * policy is served only if the current settings would have stored it too.
 */
export class StoringScope {
  /** The value that new entries record in `ResponseTerms.scope`. */
  readonly text: string | undefined;
  readonly #policy: CachePolicy;
  #earlier: BoundedMap<boolean, string | undefined> | undefined;

  constructor(policy: CachePolicy) {
    this.text = storingScopeOf(policy);
    this.#policy = policy;
  }

  includes({ scope }: Pick<ResponseTerms, 'scope'>): boolean {
    if (scope === this.text) return true;
    const earlier = (this.#earlier ??= new BoundedMap(MAX_EARLIER_SCOPES));
    return earlier.get(scope) ?? earlier.getOrAdd(scope, includesScope(this.#policy, scope));
  }
}
