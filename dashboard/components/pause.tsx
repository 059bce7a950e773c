/** Holds a live list still, while it is loaded on in the background. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { timeText } from '../data/numbers.js';

interface Pause<T> {
  readonly value: T;
  /** Undefined while the list is live. */
  readonly sinceMs: number | undefined;
  readonly toggle: () => void;
}

/** A pause ends when `key` changes. */
export function usePause<T>(live: T, key = ''): Pause<T> {
  const [stored, store] = useState<{ readonly value: T; readonly sinceMs: number; readonly key: string }>();
  const held = stored?.key === key ? stored : undefined;
  if (stored && !held) store(undefined);
  const toggle = (): void => {
    store(held ? undefined : { value: live, sinceMs: Date.now(), key });
  };
  return { value: held ? held.value : live, sinceMs: held?.sinceMs, toggle };
}

export function PauseButton({ pause: { sinceMs, toggle } }: { pause: Pause<unknown> }): VNode {
  return <button onClick={toggle}>{sinceMs === undefined ? 'Pause' : 'Resume'}</button>;
}

export function PauseNotice({ pause: { sinceMs } }: { pause: Pause<unknown> }): VNode | null {
  if (sinceMs === undefined) return null;
  return <p class="notice warning">Paused at {timeText(sinceMs)}. Newer rows appear when you resume.</p>;
}
