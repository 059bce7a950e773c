/**
 * Determines the application version of a response. A sibling is another backend of the same rule. Two Services may use
 * the same version name, so a sibling's version is qualified with its backend.
 */
import { backendNameOf } from '../../../shared/ir/upstream.js';
import type { UpstreamTarget } from '../../pipeline/exchange/backend/upstream.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';

type Sibling = Pick<UpstreamTarget, 'key' | 'versions'>;

export function responseVersionOf(
  { backend, endpoint }: Exchange,
  siblings: readonly Sibling[],
): string | undefined {
  const version = endpoint?.version;
  const upstream = backend?.upstream;
  return version !== undefined && upstream && siblings.includes(upstream)
    ? qualify(upstream, version)
    : version;
}

/** Whether `version` belongs to a sibling that still runs it. */
export function isOfSibling(siblings: readonly Sibling[], version: string): boolean {
  return siblings.some((sibling) => sibling.versions?.some((one) => qualify(sibling, one) === version));
}

function qualify({ key }: Sibling, version: string): string {
  return `${version}@${backendNameOf(key)}`;
}
