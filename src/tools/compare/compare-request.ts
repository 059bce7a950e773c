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
  /** A 429 ended the comparison. */
  readonly isRateLimited: boolean;
  readonly oldStatus: string;
}

type Samples = [Observation, ...Observation[]];

const MAX_TURNS = 5;

/** Repeats a request in turns while it differs. The old address is also last, in case the backend changed meanwhile. */
export async function compareRequest(
  request: ProbeRequest,
  sample: (side: 'old' | 'new') => Promise<Observation>,
): Promise<Comparison> {
  const olds: Samples = [await sample('old')];
  const news: Samples = [await sample('new')];
  const isRateLimited = (): boolean => [...olds, ...news].some(({ status }) => status === '429');
  const difference = (): Difference | undefined =>
    isRateLimited() ? undefined : (openedAccess(olds, news) ?? changedFields(olds, news));
  while (olds.length <= MAX_TURNS && difference()) {
    if (olds.length === news.length) olds.push(await sample('old'));
    else news.push(await sample('new'));
  }
  return {
    request,
    difference: difference(),
    isServed: request.method === 'GET' && olds.some(isSuccess) && news.some(isSuccess),
    isRateLimited: isRateLimited(),
    oldStatus: olds[0].status,
  };
}

const isSuccess = ({ status }: Observation): boolean => status.startsWith('2');
const isMissing = ({ status }: Observation): boolean => status === '404' || status === '405';
const works = ({ status }: Observation): boolean => /^[23]/.test(status);

/** Most APIs have nothing at a derived path, so a backend's own 404 shows opened access too. */
function openedAccess(olds: Samples, news: Samples): Difference | undefined {
  if (olds.some((one) => isSuccess(one) || one.status === '5xx' || one.isHttpsRedirect)) return undefined;
  const after = news.find(
    (one) => isSuccess(one) || (isMissing(one) && !one.isFromProxy && !olds.some(isMissing)),
  );
  return after && { level: 'opened', fields: ['status'], before: olds[0], after };
}

function changedFields(olds: Samples, news: Samples): Difference | undefined {
  const [before] = olds;
  const [after] = news;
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
