import {
  type CachedBackend,
  type CacheEffects,
  cacheOwnerOf,
  type ControlLookup,
  formerOwnerOf,
  isOfPath,
  previousOwnerOf,
} from '../../../shared/ir/cache-owner.js';
import { keyPart } from '../../cache/keys/cache-keys.js';
import type { CacheOwner } from '../../pipeline/exchange/caching/cache-directives.js';

type ControlOf = ControlLookup['controlOf'];

/** Further backends do not read the records of earlier releases. */
const MAX_FORMER_OWNERS = 65_536;

/** Gives each cached backend of a rule its owner, and keeps that current, because controls change without their rules. */
export class CacheOwners {
  /** The controls that are being served. */
  #controls: ControlLookup;
  #revision = 0;
  /**
   * Records of earlier releases do not say which configuration stored them. They belong to the first one that had their
   * rule's name or position, even after that rule has moved.
   */
  readonly #formerNames = new Map<string, string>();
  readonly #takenNames = new Set<string>();

  constructor(effects: CacheEffects) {
    this.#controls = { controlOf: () => undefined, effects };
  }

  /** @param compiled the controls of the revision that is being compiled. */
  of(cached: CachedBackend, compiled: ControlOf): () => CacheOwner {
    const { route, rule, backend } = cached;
    const idOf = (owner: string): string => owner + JSON.stringify(rule.matches);
    const name = rule.name ?? String(rule.index);
    const place = `${route} ${name} ${rule.backends.indexOf(backend)}`;
    if (!this.#takenNames.has(place) && this.#takenNames.size < MAX_FORMER_OWNERS) {
      this.#takenNames.add(place);
      const id = idOf(previousOwnerOf(cached, { ...this.#controls, controlOf: compiled }));
      if (!this.#formerNames.has(id)) this.#formerNames.set(id, name);
    }
    let known: CacheOwner | undefined;
    let revision = 0;
    return () => {
      if (known && revision === this.#revision) return known;
      revision = this.#revision;
      const current = cacheOwnerOf(cached, this.#controls);
      if (known?.current === current) return known;
      const previous = previousOwnerOf(cached, this.#controls);
      const formerName = this.#formerNames.get(idOf(previous));
      return (known = {
        current,
        previous: previous === current ? undefined : previous,
        sharesUrls: !rule.matches.every(isOfPath),
        former: formerName && formerOwnerOf(cached, formerName).map(keyPart).join(''),
      });
    };
  }

  serve(controlOf: ControlOf): void {
    this.#controls = { ...this.#controls, controlOf };
    this.#revision++;
  }
}
