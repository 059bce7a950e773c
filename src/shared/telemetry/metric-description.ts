export interface MetricDescription {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly labels: readonly string[];
  /** Upper bounds in the metric's unit, for histograms. */
  readonly buckets?: readonly number[];
}

export function metric(
  type: MetricDescription['type'],
  name: string,
  labels: readonly string[],
  help: string,
): MetricDescription {
  return { type, name: `trickster_${name}`, labels, help };
}
