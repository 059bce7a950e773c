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
function send(
  series: RequestSeries,
  routes: readonly HttpRoute[],
  statuses: number,
  { first = 200, method = 'GET' } = {},
): number {
  const recorder = new NginxRecorder();
  const record = exchangeRecord({});
  for (const source of routes.flatMap(({ rules }) => rules))
    for (let status = first; status < first + statuses; status++)
      recorder.add({ ...record, status, originalMethod: method, rule: { ...record.rule!, source } });
  return series.add(recorder.take());
}

const linesOf = (series: RequestSeries, name: string) =>
  Array.from(series.text()).filter((text) => text.startsWith(`nginx_ingress_controller_${name}{`));

describe('the series of ingress-nginx', function () {
  this.timeout(30_000);
  const ingresses = Array.from({ length: 2_500 }, (_, index) => routeOf(`i${index}`));

  it('hold four label sets for each of 2,500 Ingresses, count the rest, and reuse those of deleted ones', () => {
    const series = new RequestSeries(`controller_pod="a"`);
    series.update(ingresses, []);
    expect(send(series, ingresses, 4)).to.equal(0);
    expect(send(series, ingresses.slice(0, 100), 5)).to.equal(100);
    const added = [routeOf('new')];
    series.update(added, ingresses.slice(0, 100));
    expect(send(series, added, 10)).to.equal(0);
  });

  it('keep 20 exact statuses for each of 2,500 Ingresses, with histograms that fit a scrape', () => {
    const series = new RequestSeries(`controller_pod="a"`);
    series.update(ingresses, []);
    send(series, ingresses, 2);
    send(series, ingresses, 20);
    expect(linesOf(series, 'requests')).to.have.length(50_000);
    expect(linesOf(series, 'request_size_bucket')).to.have.length(10_000);
  });

  it('count new statuses after a client has tried every method', () => {
    const series = new RequestSeries(`controller_pod="a"`);
    const routes = ingresses.slice(0, 500);
    series.update(routes, []);
    const methods =
      'GET POST HEAD PUT DELETE OPTIONS PATCH PROPFIND PROPPATCH MKCOL COPY MOVE LOCK UNLOCK REPORT SEARCH';
    for (const method of methods.split(' ')) send(series, routes, 2, { method });
    for (const first of [429, 500, 500]) send(series, routes.slice(1, 2), 1, { first });
    expect(linesOf(series, 'requests').join(''))
      .to.match(/"i1",method="other".*status="429"\} 1$/m)
      .and.match(/"i1",method="other".*status="500"\} 2$/m);
  });

  it('leave room for server errors and other Ingresses when the clients of one try every status', () => {
    const series = new RequestSeries(`controller_pod="a"`);
    const noisy = routeOf(
      'noisy',
      Array.from({ length: 200 }, (_, index) => `/${index}`),
    );
    series.update([noisy, ...ingresses], []);
    send(series, [noisy], 250);
    send(series, [noisy], 1, { first: 499 });
    expect(linesOf(series, 'requests')).to.have.length(50_000);
    expect(send(series, ingresses, 2)).to.equal(0);
    send(series, [noisy, ...ingresses], 5, { first: 500 });
    expect(linesOf(series, 'requests').filter((line) => line.includes('status="50'))).to.have.length(
      2_700 * 5,
    );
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
