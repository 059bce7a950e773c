import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';

import { orDash } from '../data/numbers.js';
import type { Theme } from '../data/theme.js';

export interface Series {
  readonly label: string;
  /** The name of a color of the style sheet. */
  readonly color: 'accent' | 'ok' | 'warning' | 'error' | 'muted';
  /** Undefined leaves a gap. */
  readonly values: readonly (number | undefined)[];
}

interface ChartProps {
  readonly title: string;
  /** The headline figure and what it covers. */
  readonly value: string;
  readonly hint: string;
  /** Seconds since 1970. */
  readonly times: readonly number[];
  /** The time at the right edge. */
  readonly end: number;
  /** The seconds that each value covers. Where the previous value is older than that, the line has a gap. */
  readonly spans: readonly number[];
  readonly windowSeconds: number;
  readonly series: readonly Series[];
  readonly format: (value: number) => string;
  /** The y axis reaches at least this value. */
  readonly minTop: number;
  readonly theme: Theme;
}

const HEIGHT = 150;
/** The newest value is no longer current after this time. */
const MAX_LAG_SECONDS = 5;
const CLOCK = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });

/** A line chart. The legend shows the values under the pointer, or else the newest values. */
export function Chart(props: ChartProps): VNode {
  const { title, value, hint, end, format, theme, windowSeconds } = props;
  const { times, series } = withGaps(props);
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const [hovered, setHovered] = useState<number | undefined>(undefined);
  useEffect(() => {
    const container = element.current;
    if (!container) return undefined;
    const created = new uPlot(
      optionsOf(props, container, setHovered),
      [[], ...series.map(() => [])],
      container,
    );
    const observer = new ResizeObserver(() => {
      created.setSize({ width: container.clientWidth, height: HEIGHT });
    });
    observer.observe(container);
    plot.current = created;
    return () => {
      observer.disconnect();
      created.destroy();
    };
  }, [theme, windowSeconds]);
  useEffect(() => {
    plot.current?.setData([[...times], ...series.map(({ values }) => values.map((each) => each ?? null))]);
    plot.current?.setScale('x', { min: end - windowSeconds, max: end });
  }, [props.times, end, theme, windowSeconds]);
  const index = hovered ?? times.length - 1;
  return (
    <section class="card chart" aria-label={title}>
      <div class="title">
        <h2>{title}</h2>
        <small>{hovered === undefined ? '' : CLOCK.format((times[index] ?? 0) * 1000)}</small>
      </div>
      <p class="figure">
        <strong>{value}</strong> <small>{hint}</small>
      </p>
      <div
        ref={element}
        class="plot"
        role="img"
        aria-label={`Chart: ${title}${times.length > props.times.length ? ', with a gap' : ''}`}
      />
      <ul class="legend" title="The latest values, or those under the pointer">
        {series.map(({ label, color, values }) => (
          <li key={label} class={color}>
            {label} <b>{orDash(values[index], format)}</b>
          </li>
        ))}
      </ul>
    </section>
  );
}

/** Adds an empty point wherever no value was recorded, also at the end. */
function withGaps({ times, spans, series, end }: ChartProps): Pick<ChartProps, 'times' | 'series'> {
  const points = times.flatMap((at, i) => {
    const next = times[i + 1];
    const isGap = next === undefined ? end - at > MAX_LAG_SECONDS : next - (spans[i + 1] ?? 0) - at > 0.5;
    return isGap
      ? [
          { at, i },
          { at: at + 0.5, i: -1 },
        ]
      : [{ at, i }];
  });
  return {
    times: points.map(({ at }) => at),
    series: series.map((each) => ({ ...each, values: points.map(({ i }) => each.values[i]) })),
  };
}

function optionsOf(
  { series, format, minTop, windowSeconds }: ChartProps,
  container: HTMLElement,
  onHover: (index: number | undefined) => void,
): uPlot.Options {
  const style = getComputedStyle(container);
  const color = (name: string): string => style.getPropertyValue(`--${name}`);
  const axis = { stroke: color('muted'), font: `11px ${style.fontFamily}`, ticks: { show: false } };
  return {
    width: container.clientWidth,
    height: HEIGHT,
    padding: [10, 26, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: 'overview' } },
    hooks: {
      setCursor: [
        ({ cursor }) => {
          onHover(cursor.idx ?? undefined);
        },
      ],
    },
    scales: {
      x: { range: (_plot, min, max) => [min, max] },
      y: { range: (_plot, _min, max) => [0, max > minTop ? max * 1.1 : minTop] },
    },
    axes: [
      {
        ...axis,
        size: 24,
        space: 70,
        incrs: windowSeconds > 60 ? [60, 120, 300, 600] : [10, 15, 30, 60],
        grid: { show: false },
        values: (_plot, splits) =>
          splits.map((at) => CLOCK.format(at * 1000).slice(0, windowSeconds > 60 ? 5 : 8)),
      },
      {
        ...axis,
        size: 62,
        space: 28,
        grid: { stroke: color('line'), width: 1 },
        values: (_plot, splits) => splits.map(format),
      },
    ],
    series: [
      {},
      ...series.map((each, i) => ({
        stroke: color(each.color),
        width: 1.75,
        points: { show: false, filter: isolatedPoints, size: 5, fill: color(each.color) },
        ...(i === 0 && { fill: `${color(each.color)}22` }),
      })),
    ],
  };
}

/** A value between two gaps has no line, so it gets a dot. */
function isolatedPoints({ data }: uPlot, series: number): number[] {
  const values = Array.from(data[series] ?? []);
  const isSet = (i: number): boolean => typeof values[i] === 'number';
  return [...values.keys()].filter((i) => isSet(i) && !isSet(i - 1) && !isSet(i + 1));
}
