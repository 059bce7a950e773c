import { expect } from 'chai';

import { RequestSeries } from '../../../../src/app/nginx-metrics/request-series.js';
import { NginxRecorder } from '../../../../src/engine/observability/nginx/nginx-recorder.js';
import type { HttpRoute } from '../../../../src/shared/ir/http.js';
import { exchangeRecord } from '../../../support/exchange-record.js';

const routeOf = (ingress: string, paths: readonly string[] = ['/']) =>
  ({
    rules: paths.map((path) => ({
      location: { namespace: 'shop', ingress, host: 'a.test', path, service: 'web', upstream: 'shop-web-80' },
    })),
  }) as unknown as HttpRoute;

/** One request to each rule with each of so many statuses. Returns how many exceed the limit. */
function send(series: RequestSeries, routes: readonly HttpRoute[], statuses: number): number {
  const recorder = new NginxRecorder();
  const record = exchangeRecord({});
  for (const source of routes.flatMap(({ rules }) => rules))
    for (let status = 200; status < 200 + statuses; status++)
      recorder.add({ ...record, status, rule: { ...record.rule!, source } });
  return series.add(recorder.take());
}

describe('the series of ingress-nginx', function () {
  this.timeout(30_000);
  const ingresses = Array.from({ length: 2_500 }, (_, index) => routeOf(`i${index}`));

  it('hold ten label sets for each of 2,500 Ingresses, count the rest, and reuse those of deleted ones', () => {
    const series = new RequestSeries(`controller_pod="a"`);
    series.update(ingresses, []);
    expect(send(series, ingresses, 10)).to.equal(0);
    expect(send(series, ingresses.slice(0, 100), 11)).to.equal(100);
    const added = [routeOf('new')];
    series.update(added, ingresses.slice(0, 1));
    expect(send(series, added, 10)).to.equal(0);
  });

  it('leave room for other Ingresses when the clients of one try everything', () => {
    const series = new RequestSeries(`controller_pod="a"`);
    const noisy = routeOf(
      'noisy',
      Array.from({ length: 100 }, (_, index) => `/${index}`),
    );
    series.update([noisy, ...ingresses], []);
    expect(send(series, [noisy], 300)).to.equal(15_000);
    expect(send(series, ingresses, 4)).to.equal(0);
  });

  it('escape a path, and ignore a request that has outlasted its Ingress', () => {
    const series = new RequestSeries(`controller_pod="a"`);
    const [kept, deleted] = [routeOf('kept', ['/"a\\.b\n']), routeOf('deleted')];
    series.update([kept], []);
    send(series, [kept, deleted], 1);
    expect([...series.text()].join(''))
      .to.contain(String.raw`path="/\"a\\.b\n"`)
      .and.not.contain('deleted');
  });
});
