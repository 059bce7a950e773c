type Labels = readonly (readonly [name: string, value: string])[];

/** Labels of the series that were compared last: sorting asks for each of them many times. */
const KEPT_LABELS = 4096;
const known = new Map<string, Labels>();

/** As Prometheus sorts series: by name, then value, of one label after the other, by bytes. */
export function compareLabels(metric: string, other: string): number {
  const [a, b] = [labelsOf(metric), labelsOf(other)];
  for (const [index, [name, value]] of a.entries()) {
    const counterpart = b[index];
    if (!counterpart) return 1;
    const difference = compareText(name, counterpart[0]) || compareText(value, counterpart[1]);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

function labelsOf(metric: string): Labels {
  const found = known.get(metric);
  if (found) return found;
  if (known.size >= KEPT_LABELS) known.clear();
  const labels = readLabels(metric);
  known.set(metric, labels);
  return labels;
}

/** JSON.parse would put names that are numbers first. */
function readLabels(metric: string): Labels {
  return [...metric.matchAll(/"((?:[^"\\]|\\.)*)":"((?:[^"\\]|\\.)*)"/g)].map(([, name = '', value = '']) => [
    textOf(name),
    textOf(value),
  ]);
}

function textOf(escaped: string): string {
  return escaped.includes('\\') ? String(JSON.parse(`"${escaped}"`)) : escaped;
}

function compareText(a: string, b: string): number {
  return a === b ? 0 : Buffer.compare(Buffer.from(a), Buffer.from(b));
}
