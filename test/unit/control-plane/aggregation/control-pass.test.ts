import { expect } from 'chai';

import { ControlPass, type Translate } from '../../../../src/control-plane/aggregation/control-pass.js';
import { EMPTY_CLUSTER } from '../../../../src/control-plane/apis/cluster-snapshot.js';
import type { Kind } from '../../../../src/control-plane/apis/kinds.js';
import type { PlannedStatus } from '../../../../src/control-plane/planning/status-plan.js';
import {
  EMPTY_CONFIGURATION,
  type ProxyConfiguration,
} from '../../../../src/shared/ir/proxy-configuration.js';
import type { ApplyResult, ProxyEngine } from '../../../../src/shared/ir/proxy-engine.js';
import { createLogger } from '../../../../src/shared/telemetry/logger.js';
import { PrometheusMetrics } from '../../../../src/shared/telemetry/metrics.js';
import { OperatorError } from '../../../../src/shared/util/errors.js';
import { systemClock } from '../../../../src/shared/util/async/clock.js';
import type { HttpRoute } from '../../../../src/control-plane/apis/gateway/http-route.js';
import { objectFrom } from '../../../support/translation/cluster.js';
import { testSettings } from '../../../support/translation/settings.js';
import type { List } from '../../../../src/shared/util/collections/list.js';

const gateway: PlannedStatus = {
  object: { kind: 'Gateway', namespace: 'a', name: 'g', uid: 'u' },
  generation: 2,
  status: {
    shape: 'gateway',
    conditions: [{ type: 'Programmed', status: 'True', reason: 'Programmed', message: '' }],
    addresses: [],
    listeners: [
      {
        name: 'http',
        supportedKinds: [],
        attachedRoutes: 0,
        conditions: [{ type: 'Programmed', status: 'True', reason: 'Programmed', message: '' }],
        sockets: ['tcp/127.0.0.1:80'],
      },
    ],
  },
};

class FakeEngine implements ProxyEngine {
  readonly applied: ProxyConfiguration[] = [];
  fault: Error | undefined;

  apply(configuration: ProxyConfiguration): Promise<ApplyResult> {
    if (this.fault) return Promise.reject(this.fault);
    this.applied.push(configuration);
    return Promise.resolve({
      revision: this.applied.length,
      listeners: new Map([['tcp/127.0.0.1:80', { state: 'serving' as const }]]),
    });
  }

  drain(): Promise<void> {
    return Promise.resolve();
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}

const input = {
  cluster: EMPTY_CLUSTER,
  installedKinds: new Set<Kind>(),
  settings: testSettings(),
  accessControls: new Map(),
};

describe('ControlPass', () => {
  const setup = (translate: Translate) => {
    const engine = new FakeEngine();
    const metrics = new PrometheusMetrics();
    const logger = createLogger('silent');
    return {
      engine,
      metrics,
      pass: new ControlPass({ translate, engine, metrics, logger, clock: systemClock }),
    };
  };
  const translateTo =
    (configuration: ProxyConfiguration): Translate =>
    () => ({
      configuration,
      statuses: [gateway],
      events: [],
      infrastructure: [],
      obsoleteServices: [],
      classChecks: { problems: new Map(), passed: [], closed: [] },
    });
  const programmed = (statuses: List<PlannedStatus> | undefined) => {
    const status = statuses?.at(0)?.status;
    return status?.shape === 'gateway' ? status.conditions[0] : undefined;
  };

  it('reports what the engine reports', async () => {
    const { pass, metrics } = setup(translateTo({ ...EMPTY_CONFIGURATION }));
    const outcome = await pass.run(input);
    expect(programmed(outcome?.statuses)).to.include({ status: 'True' });
    expect(await metrics.text()).to.include('trickster_kgw_reconciles_total{result="applied"} 1');
  });

  it('invariant 3: a refused configuration leaves the last good one serving and reports it', async () => {
    const first = { ...EMPTY_CONFIGURATION };
    const { pass, engine, metrics } = setup(translateTo(first));
    await pass.run(input);
    engine.fault = new OperatorError('ERR_CONFIG_REJECTED', 'worker said no');
    const outcome = await pass.run(input);
    expect(outcome?.configuration).to.equal(first);
    expect(outcome?.result).to.equal(undefined);
    expect(programmed(outcome?.statuses)).to.include({ status: 'False', reason: 'Pending' });
    expect(outcome?.events).to.have.length(1);
    expect(outcome?.events[0]).to.include({ type: 'Warning', reason: 'Rejected' });
    expect(outcome?.events[0]?.message).to.include('worker said no');
    expect(await metrics.text()).to.include('trickster_kgw_reconcile_errors_total{stage="apply"} 1');
  });

  it('survives a translation that throws', async () => {
    let broken = true;
    const good = translateTo({ ...EMPTY_CONFIGURATION });
    const { pass, engine, metrics } = setup((cluster) => {
      if (broken) throw new Error('bug');
      return good(cluster);
    });
    expect(await pass.run(input)).to.equal(undefined);
    expect(engine.applied).to.have.length(0);
    broken = false;
    expect(await pass.run(input)).not.to.equal(undefined);
    expect(await metrics.text()).to.include('trickster_kgw_reconcile_errors_total{stage="compile"} 1');
  });

  it('translates thousands of new routes in slices, between which others have a turn, and serves them at once', async () => {
    const routes = new Map(
      Array.from({ length: 1_000 }, (_, index) => {
        const raw = { kind: 'HTTPRoute', metadata: { name: `r${String(index)}`, namespace: 'a' }, spec: {} };
        const route = objectFrom(raw, 'tolerant');
        return [`a/r${String(index)}`, route as HttpRoute] as const;
      }),
    );
    const sizes: number[] = [];
    let turns = 0;
    const good = translateTo({ ...EMPTY_CONFIGURATION });
    const { pass, engine } = setup((one) => {
      sizes.push(one.cluster.HTTPRoute.size);
      setImmediate(() => turns++);
      return good(one);
    });
    const cluster = { ...EMPTY_CLUSTER, HTTPRoute: routes };
    const outcome = await pass.run({ ...input, cluster });
    const steps = sizes.map((size, index) => size - (sizes[index - 1] ?? 0));
    expect(Math.max(...steps)).to.be.at.most(100);
    expect(sizes.at(-1)).to.equal(1_000);
    expect(turns).to.be.at.least(steps.length - 1);
    expect(engine.applied).to.have.length(1);
    expect(outcome?.cluster).to.equal(cluster);
    sizes.length = 0;
    await pass.run({ ...input, cluster: { ...cluster } });
    expect(sizes).to.deep.equal([1_000]);
  });
});
