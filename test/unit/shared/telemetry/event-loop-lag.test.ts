import { monitorEventLoopDelay } from 'node:perf_hooks';
import { expect } from 'chai';
import { Registry } from 'prom-client';
import { EventLoopLag, type LoopMeter } from '../../../../src/shared/telemetry/event-loop-lag.js';
import { PrometheusMetrics } from '../../../../src/shared/telemetry/metrics.js';

/** A loop whose work the test says. */
class PlayedLoop implements LoopMeter {
  workMs = 0;
  isSampling = false;
  readonly delays = Object.assign(monitorEventLoopDelay(), {
    enable: () => (this.isSampling = true),
    disable: () => !(this.isSampling = false),
  });
  readonly activeMs = (): number => this.workMs;
}

describe('EventLoopLag', () => {
  let loop: PlayedLoop;
  let registry: Registry;
  let lag: EventLoopLag;

  beforeEach(() => {
    loop = new PlayedLoop();
    registry = new Registry();
    lag = new EventLoopLag(registry, loop);
  });

  function work(ms: number): void {
    loop.workMs += ms;
    lag.look();
  }

  async function seconds(statistic: string): Promise<number> {
    const text = await registry.metrics();
    return Number(new RegExp(`^nodejs_eventloop_lag_${statistic}_seconds (.*)$`, 'm').exec(text)?.[1]);
  }

  it('takes samples while there is work, and none in an idle process', () => {
    work(1);
    expect(loop.isSampling).to.equal(false);
    work(200);
    expect(loop.isSampling).to.equal(true);
    work(150);
    expect(loop.isSampling).to.equal(true);
    work(2);
    expect(loop.isSampling).to.equal(false);
  });

  it('counts what held the loop before samples were taken, until it was told', async () => {
    work(3);
    work(120);
    work(400);
    expect(await seconds('max')).to.equal(0.12);
    expect(await seconds('max')).to.equal(0);
    expect(await seconds('p99')).to.equal(0);
  });

  it('is among the metrics of the process, each name once', async () => {
    const text = await new PrometheusMetrics().text();
    const names = text.match(/^nodejs_eventloop_lag\w*(?= )/gm);
    expect(names).to.have.members(
      ['', '_max', '_mean', '_min', '_p50', '_p90', '_p99', '_stddev'].map(
        (statistic) => `nodejs_eventloop_lag${statistic}_seconds`,
      ),
    );
  });
});
