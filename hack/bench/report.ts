import { cpus, release } from 'node:os';
import type { Measured, Result } from './measure-scenario.js';
import { ratiosOf } from './ratios.js';
import type { Fact } from './scenario.js';
import type { Spread } from './spread.js';

/** A scenario that has no numbers. */
export interface Failure {
  readonly scenario: string;
  readonly problem: string;
}

/** Markdown: the ratios, then every number. */
export function renderReport(
  measured: readonly Measured[],
  failures: readonly Failure[],
  date: Date,
): string {
  const processors = cpus();
  return [
    '# Benchmark',
    '',
    `${date.toISOString().slice(0, 16).replace('T', ' ')} UTC, ${processors.length} × ${processors[0]?.model.trim() ?? ''}, Linux ${release()}, Node ${process.versions.node}.`,
    '',
    'Ratios are of capacity per core: CPU time per request of the peer by ours, medians of alternating rounds; more is',
    'better. Rows of latency are p99 of ours by the peer’s; less is better.',
    '',
    ...renderRatios(measured),
    ...failures.flatMap(({ scenario, problem }) => [`**${scenario} was not measured**: ${problem}`, '']),
    ...measured.flatMap(renderScenario),
  ].join('\n');
}

function renderRatios(measured: readonly Measured[]): string[] {
  const rows = measured.flatMap((each) => {
    const { name, measure } = each.scenario;
    return ratiosOf(each).map(
      ({ against, value }) => `| ${name} | ${measure} | ${against} | ${value.toFixed(2)} |`,
    );
  });
  return ['| scenario | measure | beside | ratio |', '|---|---|---|---|', ...rows, ''];
}

function renderScenario({ scenario, results, facts }: Measured): string[] {
  const others = facts.filter(({ contender }) => contender === undefined);
  return [
    `## ${scenario.name}: ${scenario.title}`,
    '',
    '| contender | requests/s | CPU µs each | p50 µs | p99 µs | resident MB | hit ratio |',
    '|---|---|---|---|---|---|---|',
    ...results.map(renderResult),
    '',
    ...renderComparison(facts.filter(({ contender }) => contender !== undefined)),
    ...others.map(({ name, value, unit }) => `- ${name}: ${value} ${unit}`),
    ...(others.length > 0 ? [''] : []),
  ];
}

/** One row for each contender, and one column for each fact. */
function renderComparison(facts: readonly Fact[]): string[] {
  if (facts.length === 0) return [];
  const names = [...new Set(facts.map(({ name }) => name))];
  const rows = [...Map.groupBy(facts, ({ contender }) => contender)].map(
    ([contender = '', own]) =>
      `| ${contender} | ${own.map(({ value, unit }) => `${value} ${unit}`).join(' | ')} |`,
  );
  return [`| contender | ${names.join(' | ')} |`, `|---|${'---|'.repeat(names.length)}`, ...rows, ''];
}

function renderResult(result: Result): string {
  const name = result.transport === null ? result.contender : `${result.contender} (${result.transport})`;
  const cells = [
    name,
    spread(result.requestsPerSecond, 0),
    spread(result.cpuMicrosPerRequest, 2),
    result.p50Micros ? spread(result.p50Micros, 0) : '',
    result.p99Micros ? spread(result.p99Micros, 0) : '',
    (result.residentBytes.median / 1e6).toFixed(0),
    result.hitRatio === null ? '' : `${(result.hitRatio * 100).toFixed(1)} %`,
  ];
  return `| ${cells.join(' | ')} |`;
}

function spread({ median, min, max }: Spread, digits: number): string {
  return `${median.toFixed(digits)} (${min.toFixed(digits)}–${max.toFixed(digits)})`;
}
