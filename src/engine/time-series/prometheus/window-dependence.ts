import { NotSplittable } from '../syntax/statement-tokens.js';
import { prometheusDuration } from './range-request.js';
import { promqlWords, type Word } from './promql-words.js';
import { dependsInMetricsql } from './victoria-metrics.js';

/** Whether the value of each step is independent of the requested window. */
export type WindowDependence =
  | {
      readonly splittable: true;
      /** How far into the future of its own time a step may read, in ms (`offset -5m`). */
      readonly lookaheadMs: number;
      /** Times that every step reads (`@ 1700000000`), in ms since 1970; the latest of them. */
      readonly pinnedMs: number | undefined;
      /** It does depend on the window if VictoriaMetrics evaluates it. */
      readonly dependsInMetricsql?: true;
    }
  | { readonly splittable: false; readonly reason: string };

/** The functions, aggregations and keywords that may precede a bracket and do not depend on the window. */
const KNOWN = new Set(
  `abs absent absent_over_time acos acosh and asin asinh atan atan2 atanh avg avg_over_time bool bottomk by ceil changes
  clamp clamp_max clamp_min cos cosh count count_over_time count_values day_of_month day_of_week day_of_year days_in_month
  deg delta deriv double_exponential_smoothing exp first_over_time floor group group_left group_right histogram_avg
  histogram_count histogram_fraction histogram_quantile histogram_stddev histogram_stdvar histogram_sum holt_winters hour
  idelta ignoring increase irate label_join label_replace last_over_time limit_ratio limitk ln log10 log2
  mad_over_time max max_over_time min min_over_time minute month on or pi predict_linear present_over_time quantile
  quantile_over_time rad rate resets round scalar sgn sin sinh sort sort_by_label sort_by_label_desc sort_desc sqrt
  stddev stddev_over_time stdvar stdvar_over_time sum sum_over_time tan tanh time timestamp topk unless vector without year`
    .trim()
    .split(/\s+/),
);

/**
 * Parses a query just far enough to decide whether it depends on the window. Anything unknown is assumed to depend on
 * it, so a function of a newer Prometheus costs speed but never causes a wrong response.
 */
export function windowDependence(query: string): WindowDependence {
  try {
    return dependenceOf(promqlWords(query));
  } catch (error) {
    if (error instanceof NotSplittable) return { splittable: false, reason: error.reason };
    throw error;
  }
}

function dependenceOf(words: readonly Word[]): WindowDependence {
  let lookaheadMs = 0;
  let pinnedMs: number | undefined;
  for (const [index, word] of words.entries()) {
    // The reason appears in a header, so `NotSplittable` reduces it to ASCII.
    if (isUnknown(words, index)) throw new NotSplittable(`function-${word.text.slice(0, 50)}`);
    if (word.text === '@') {
      const time = signedNumber(words, index + 1);
      if (time === undefined) return { splittable: false, reason: 'at-modifier' };
      pinnedMs = Math.max(pinnedMs ?? 0, time * 1000);
    }
    if (isNegativeOffset(words, index)) {
      const ahead = prometheusDuration(words[index + 2]?.text ?? '');
      if (ahead === undefined) return { splittable: false, reason: 'offset' };
      lookaheadMs += ahead;
    }
  }
  return {
    splittable: true,
    lookaheadMs,
    pinnedMs,
    ...(dependsInMetricsql(words) && { dependsInMetricsql: true }),
  };
}

/** The modifier `smoothed` reads samples after the time of its step. */
function isUnknown(words: readonly Word[], index: number): boolean {
  const word = words[index];
  if (word?.type !== 'name') return false;
  return word.text === 'smoothed' || (words[index + 1]?.text === '(' && !KNOWN.has(word.text));
}

function isNegativeOffset(words: readonly Word[], index: number): boolean {
  return words[index]?.text === 'offset' && words[index + 1]?.text === '-';
}

function signedNumber(words: readonly Word[], index: number): number | undefined {
  const sign = words[index]?.text;
  const number = words[sign === '-' || sign === '+' ? index + 1 : index];
  if (number?.type !== 'number' || !Number.isFinite(Number(number.text))) return undefined;
  return sign === '-' ? -Number(number.text) : Number(number.text);
}
