/** Back returns to the scroll position of a page. The browser cannot do that, because the content loads later. */

const positions = new Map<string, number>();
const MAX_POSITIONS = 100;
/** Content that takes longer than this no longer moves the page. */
const RESTORE_MS = 5_000;
let entry = currentEntry();
let restoring = new AbortController();

/** The id of the current history entry. A new entry gets one. */
function currentEntry(): string {
  const stored: unknown = history.state;
  if (typeof stored === 'string') return stored;
  const id = String(Math.random());
  history.replaceState(id, '');
  return id;
}

export function keepScrollPositions(): void {
  history.scrollRestoration = 'manual';
  addEventListener('hashchange', () => {
    const next = currentEntry();
    if (next === entry) return;
    // The page that is left is still rendered.
    positions.set(entry, scrollY);
    const [oldest = ''] = positions.keys();
    if (positions.size > MAX_POSITIONS) positions.delete(oldest);
    entry = next;
    restore(positions.get(next) ?? 0);
  });
}

function restore(top: number): void {
  restoring.abort();
  scrollTo({ top });
  if (top === 0) return;
  const controller = new AbortController();
  const signal = AbortSignal.any([controller.signal, AbortSignal.timeout(RESTORE_MS)]);
  const stop = (): void => {
    controller.abort();
  };
  for (const type of ['wheel', 'pointerdown', 'keydown']) addEventListener(type, stop, { signal });
  const hold = (): void => {
    if (signal.aborted) return;
    scrollTo({ top });
    requestAnimationFrame(hold);
  };
  restoring = controller;
  hold();
}
