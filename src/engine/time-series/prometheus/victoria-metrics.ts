/** VictoriaMetrics has the API of Prometheus, but evaluates queries differently. Its responses identify it. */
import type { SeriesFrame } from '../series.js';
import type { StepGrid } from '../step-grid.js';
import type { Word } from './promql-words.js';

export function isVictoriaMetrics({ head, tail }: SeriesFrame): boolean {
  return tail.includes('"seriesFetched"') || head.includes('"seriesFetched"');
}

/**
 * A sample lasts as long as the interval that VictoriaMetrics estimates from the samples that one request reads. It reads
 * five minutes before the window, so with this overlap it sees two samples of a series that has one every five minutes.
 */
const OVERLAP_MS = 360_000;

export function overlapSteps(frame: SeriesFrame, { stepMs }: StepGrid): number {
  return isVictoriaMetrics(frame) ? Math.ceil(OVERLAP_MS / stepMs) : 0;
}

/**
 * In MetricsQL, these select, order or match series by their points in the whole window. Histogram functions apply every
 * bucket bound of the window to every step.
 */
const FUNCTIONS = /^(?:histogram_\w+|limitk|limit_ratio|scalar|sort\w*)$/;
const KEYWORDS = new Set(['default', 'if', 'ifnot', 'limit']);

/** Whether a query that Prometheus would evaluate step by step depends on the window in MetricsQL. */
export function dependsInMetricsql(words: readonly Word[]): boolean {
  let isInSelector = false;
  const hasWord = words.some(({ text }, index) => {
    if (text === '{' || text === '}') isInSelector = text === '{';
    return !isInSelector && (KEYWORDS.has(text) || (FUNCTIONS.test(text) && words[index + 1]?.text === '('));
  });
  return hasWord || hasUnion(words);
}

/** What precedes a bracket that holds an operand, as opposed to arguments or labels. */
const BEFORE_OPERAND = /^(?:[-+*/%^=<>(,]|and|or|unless|bool)$/;

/** Of the series with the same labels, `(a, b)` keeps the first that has a point in the window. */
function hasUnion(words: readonly Word[]): boolean {
  const holdsOperand: boolean[] = [];
  return words.some(({ text }, index) => {
    if (text === '(' || text === '{')
      holdsOperand.push(text === '(' && BEFORE_OPERAND.test(words[index - 1]?.text ?? '('));
    if (text === ')' || text === '}') holdsOperand.pop();
    return text === ',' && holdsOperand.at(-1) === true;
  });
}
