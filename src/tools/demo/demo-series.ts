const PODS = ['cart-a', 'cart-b', 'cart-c'];
const MAX_POINTS = 11_000;

/** A Prometheus range query response with three synthetic series, regardless of the query. */
export function demoSeries(parameters: URLSearchParams): string {
  const [start, end, step] = ['start', 'end', 'step'].map((name) => Number(parameters.get(name)));
  if (start === undefined || end === undefined || step === undefined || !(step > 0) || !(end >= start))
    return response('error', { errorType: 'bad_data', error: 'start, end and step must be seconds' });
  const points = Math.min(MAX_POINTS, Math.floor((end - start) / step) + 1);
  const result = PODS.map((pod, series) => ({
    metric: { __name__: 'requests', pod },
    values: Array.from({ length: points }, (_, index) => {
      const time = start + index * step;
      return [time, (50 + 20 * Math.sin(time / 600 + series)).toFixed(2)];
    }),
  }));
  return response('success', { data: { resultType: 'matrix', result } });
}

function response(status: string, rest: object): string {
  return JSON.stringify({ status, ...rest });
}
