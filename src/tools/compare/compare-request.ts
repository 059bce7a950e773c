/**
 * Decides whether two addresses differ for a request. A field differs if the old address always gave one value and the
 * new address never did. Clocks, tokens and canaries vary at the old address too, so they cause no report.
 */
import { type Observation, resourceOf } from './observation.js';
import type { ProbeRequest } from './requests.js';

/** In the order of the report. */
export const LEVELS = ['opened', 'fails', 'differs'] as const;

export interface Difference {
  readonly level: (typeof LEVELS)[number];
  readonly fields: readonly string[];
  readonly before: Observation;
  readonly after: Observation;
}

export interface Comparison {
  readonly request: ProbeRequest;
  readonly difference: Difference | undefined;
  /** Both addresses served a page. Two refusals prove nothing about what is behind them. */
  readonly isServed: boolean;
  /** A rate limit that this command used up ended the comparison. */
  readonly isRateLimited: boolean;
  readonly oldStatus: string | undefined;
}

type Samples = readonly Observation[];

/**
 * The old address is first and last, in case the backend changes meanwhile. The turns do not strictly alternate, because
 * a round-robin over two pods would then give each address its own pod.
 */
const TURNS = ['old', 'new', 'old', 'old', 'new', 'new', 'old', 'new', 'old', 'new', 'old'] as const;

/** Repeats a request while it differs. `sample` returns undefined once the repetitions have used up a rate limit. */
export async function compareRequest(
  request: ProbeRequest,
  sample: (side: 'old' | 'new') => Promise<Observation | undefined>,
): Promise<Comparison> {
  const olds: Observation[] = [];
  const news: Observation[] = [];
  let difference: Difference | undefined;
  let isRateLimited = false;
  for (const side of TURNS) {
    const observation = await sample(side);
    if (observation) (side === 'old' ? olds : news).push(observation);
    isRateLimited = !observation;
    // Fewer samples cannot rule out a dynamic page, but opened access is too important to drop.
    difference = openedAccess(olds, news) ?? (isRateLimited ? undefined : changedFields(olds, news));
    if (isRateLimited || (news.length > 0 && !difference)) break;
  }
  const isServed = request.method === 'GET' && [olds, news].every((all) => all.some(isSuccess));
  return { request, difference, isServed, isRateLimited, oldStatus: olds[0]?.status };
}

const isSuccess = ({ status }: Observation): boolean => status.startsWith('2');
const isMissing = ({ status }: Observation): boolean => status === '404' || status === '405';
const works = ({ status }: Observation): boolean => /^[23]/.test(status);

/** A 5xx says nothing about access: it can be an outage, or nginx's rate limit. */
function openedAccess(olds: Samples, news: Samples): Difference | undefined {
  const refusals = olds.filter(({ status }) => status !== '5xx');
  const [before] = refusals;
  if (!before || refusals.some((one) => isSuccess(one) || one.isHttpsRedirect)) return undefined;
  const isDenied = refusals.every(
    (one) => /^40[13]$/.test(one.status) || (one.status.startsWith('3') && one.isLocalRedirect !== true),
  );
  // Most applications have no page at a derived path, so their own 404 or redirect shows opened access too.
  const after = news.find(
    (one) =>
      isSuccess(one) ||
      (isDenied && one.isLocalRedirect === true) ||
      (isMissing(one) && !one.isFromProxy && !refusals.some(isMissing)),
  );
  return after && { level: 'opened', fields: ['status'], before, after };
}

function changedFields(olds: Samples, news: Samples): Difference | undefined {
  const [before] = olds;
  const [after] = news;
  if (!before || !after) return undefined;
  const all = [...olds, ...news];
  // Another status changes every field but the certificate.
  const names = all.every(({ status }) => status === before.status)
    ? Object.keys({ ...before.fields, ...after.fields })
    : ['status', ...(all.some(({ status }) => status === 'no response') ? [] : ['certificate'])];
  const fields = names.filter((name) => {
    const oldValues = new Set(olds.map((one) => one.fields[name]));
    const newValues = news.map((one) => one.fields[name]);
    // A value that varies, such as a policy with a nonce, can still be lost.
    const isComparable = oldValues.size === 1 || newValues.every((value) => value === undefined);
    return isComparable && !newValues.some((value) => oldValues.has(value));
  });
  if (fields.length === 0) return undefined;
  const fails =
    (fields.includes('status') && works(before) && !works(after)) ||
    (fields.includes('certificate') &&
      (before.fields['certificate'] === 'valid' || after.fields['certificate'] === 'not for this name'));
  return { level: fails ? 'fails' : 'differs', fields, before, after };
}

/** A redirect to an HTTPS page that does not exist is as good as a 404. */
export function withoutRedirectsToMissingPages(comparisons: readonly Comparison[]): readonly Comparison[] {
  const missing = new Set(
    comparisons
      .filter(({ request, oldStatus }) => request.url.protocol === 'https:' && oldStatus === '404')
      .map(({ request }) => resourceOf(request.url)),
  );
  return comparisons.map((one) => {
    const statuses = [one.difference?.before, one.difference?.after].map((side) =>
      side?.isHttpsRedirect ? 'redirect' : side?.status,
    );
    const isHarmless =
      statuses.includes('redirect') && statuses.includes('404') && missing.has(resourceOf(one.request.url));
    return isHarmless ? { ...one, difference: undefined } : one;
  });
}
