import { expect } from 'chai';

import { EXPOSED_METRICS } from '../../../src/tools/cli/lost-monitoring.js';
import { runCommand } from '../../support/app/command.js';
import { FakeApiServer } from '../../support/fake-api-server.js';
import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import { configFor } from '../../support/kube/connect.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';

describe('the monitoring lines of migrate --report', function () {
  this.timeout(60_000);
  const directory = new TemporaryDirectory();
  const fixture = new IngressFixture();
  fixture.ingress('web', '');
  after(async () => {
    directory.remove();
    await fixture.stop();
  });

  it('know the metrics that the gateway has', async () => {
    await fixture.start({ isMigrated: false, ingress: { nginx_metrics: true } });
    const { body } = await sendRequest(fixture.ports.metrics, { path: '/metrics' });
    expect(body.match(/(?<=^# TYPE nginx_ingress_controller_)\w+/gm)).to.have.members(EXPOSED_METRICS);
  });

  it('name the objects of a cluster, and the resources that cannot be listed', async () => {
    const api = await FakeApiServer.start();
    const list = (plural: string, item: object): void => {
      const body = JSON.stringify({ metadata: { resourceVersion: '1' }, items: [item] });
      api.plan(({ path }) => path.endsWith(`/${plural}`), { body }, 1);
    };
    list('ingresses', k8s.ingress('shop/web', { rules: [k8s.ingressRule('shop.test', 'web')] }));
    list('ingressclasses', k8s.ingressClass());
    api.served.set('keda.sh/v1alpha1', ['scaledobjects']);
    const triggers = [{ metadata: { query: 'nginx_ingress_controller_requests' } }];
    list('scaledobjects', k8s.manifest('ScaledObject keda.sh/v1alpha1', 'shop/web', { triggers }));
    api.served.set('monitoring.coreos.com/v1', ['prometheusrules']);
    api.plan(({ path }) => path.endsWith('/prometheusrules'), { status: 403 }, 1);
    const kubeconfig = directory.write('kubeconfig', configFor(api.url).exportConfig());
    const { stdout, stderr } = await runCommand(['migrate', '--report', '--kubeconfig', kubeconfig]).finally(
      () => api.stop(),
    );
    expect(stdout, stderr)
      .to.contain('ScaledObject shop/web: loses its data')
      .and.match(/cannot be listed: prometheusrules.monitoring.coreos.com$/m);
  });
});
