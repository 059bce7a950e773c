import type { ComponentChildren, VNode } from 'preact';

import { setQuery } from '../data/location.js';

interface Page<Row> {
  readonly rows: readonly Row[];
  readonly number: number;
  readonly count: number;
}

/** The page of a list that the address selects. */
export function pageOf<Row>(all: readonly Row[], query: URLSearchParams, size: number): Page<Row> {
  const count = Math.ceil(all.length / size);
  const number = Math.max(1, Math.min(count, Math.floor(Number(query.get('page'))) || 1));
  return { rows: all.slice((number - 1) * size, number * size), number, count };
}

/** The foot of a list in a card. Another page is shown from its top. */
export function Pages({ page, children }: { page: Page<unknown>; children: ComponentChildren }): VNode {
  const { number, count } = page;
  const button = (label: string, target: number): VNode => (
    <button
      disabled={target < 1 || target > count}
      onClick={({ currentTarget }) => {
        currentTarget.closest('.card')?.scrollIntoView();
        setQuery({ page: String(target) });
      }}
    >
      {label}
    </button>
  );
  return (
    <div class="pages">
      <span class="grow muted" role="status">
        {children}
      </span>
      {count > 1 && (
        <span>
          {button('Previous', number - 1)} Page {number} of {count} {button('Next', number + 1)}
        </span>
      )}
    </div>
  );
}
