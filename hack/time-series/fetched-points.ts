import type { Response } from './send-request.js';
import type { DatabaseQuery } from './database.js';

/** What was fetched beside what any cache has to fetch: each point once. */
export class FetchedPoints {
  readonly #needed = new Set<string>();
  #fetched = 0;

  count({ points }: DatabaseQuery, { result }: Response): void {
    if (!points || /proxy-(?:only|error)/.test(result)) return;
    const { name, fromMs, toMs, stepMs } = points;
    for (let at = fromMs; at <= toMs; at += stepMs)
      this.#needed.add(`${name} ${String(stepMs)} ${String(at)}`);
    for (const [, from, to] of result.matchAll(/(\d+)-(\d+)/g))
      this.#fetched += (Number(to) - Number(from)) / stepMs + 1;
  }

  /** '' when nothing was counted. */
  toString(): string {
    const { size } = this.#needed;
    return size === 0 ? '' : `; points fetched by points needed: ${(this.#fetched / size).toFixed(3)}`;
  }
}
