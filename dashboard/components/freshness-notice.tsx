import type { VNode } from 'preact';

import type { Overview } from '../../src/operations/management/api/overview.js';
import type { LoadState } from '../data/freshness.js';
import { timeText } from '../data/numbers.js';

/** No replica that responds has a configuration yet, so an empty list would mean nothing. */
export function isStarting({ replicas }: Overview): boolean {
  return replicas.some((one) => one.isStarting) && replicas.every((one) => one.isStarting ?? one.error);
}

interface NoticeProps {
  readonly state: LoadState;
  readonly overview: Overview | undefined;
  /** Why the gateway is unreachable. */
  readonly reason: string | undefined;
}

/** Says that the figures are old or incomplete. It stays in view while the page scrolls. */
export function FreshnessNotice({ state: { freshness, atMs }, overview, reason }: NoticeProps): VNode | null {
  const date =
    atMs === undefined ? '' : `The figures below are out of date: they are from ${timeText(atMs)}.`;
  if (freshness === 'unreachable')
    return <Notice tone="error" text={`${reason ?? 'The gateway does not respond.'} ${date} Retrying.`} />;
  if (freshness === 'stale') return <Notice tone="warning" text={`Waiting for the gateway. ${date}`} />;
  if (!overview) return null;
  if (isStarting(overview))
    return <Notice tone="warning" text="Starting. The gateway has no configuration to serve yet." />;
  const missing = overview.replicas.filter(({ error }) => error !== undefined).map(({ name }) => name);
  if (missing.length === 0) return null;
  return (
    <Notice
      tone="warning"
      text={`No response from ${missing.join(', ')}. The figures cover only the other replicas.`}
    />
  );
}

function Notice({ tone, text }: { tone: 'error' | 'warning'; text: string }): VNode {
  return (
    <p class={`notice freshness ${tone}`} role="alert">
      {text}
    </p>
  );
}
