import { execFileSync } from 'node:child_process';

import { expect } from 'chai';

import { KINDS } from '../../../../src/control-plane/apis/kinds.js';
import { hostRecordLocation } from '../../../../src/control-plane/status/host-record-writer.js';
import { createTranslator } from '../../../../src/control-plane/translation/translate.js';
import { grantsOfCluster, grantsOfFiles } from '../../../../src/tools/cli/grants-command.js';
import { inputOf, namespaceWith, platformWith, routeOf } from '../../../support/granted-teams.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom } from '../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../support/translation/fake-libraries.js';
import { CONTROLLER_NAME, testInput, testSettings } from '../../../support/translation/settings.js';
import { toObjects } from '../../../support/translation/team-objects.js';

const SHARING = { cross_namespace_paths: 'true' };

function grants(objects: readonly object[], parameters = {}) {
  const result = grantsOfFiles(['-'], inputOf([...platformWith(parameters), ...objects]));
  const lines = [...result.text.matchAll(/namespace (\S+) trickstercache.org\/hosts='(.*)'/g)];
  const byNamespace = Object.fromEntries(lines.map(([, name = '', value]) => [name, value]));
  return { ...result, byNamespace, remarks: result.problems.join('\n') };
}

describe('the command grants', () => {
  it('grants a contested hostname only to the namespace that serves it', () => {
    const { text, exitCode } = grants([
      ...routeOf('ant/web', 'a.test', '/'),
      ...routeOf('bee/web', 'a.test', '/b'),
    ]);
    expect(text).to.equal("kubectl annotate namespace ant trickstercache.org/hosts='a.test'\n");
    expect(exitCode).to.equal(0);
  });

  it('keeps the present grants, and overwrites only those that it has read', () => {
    const { text, remarks } = grants(
      [
        namespaceWith('ant', 'old.test :5432'),
        ...routeOf('ant/web', 'a.test', '/'),
        ...routeOf('bee/web', 'b.test', '/'),
      ],
      { hostname_grants: 'detect' },
    );
    expect(text.split('\n')).to.deep.equal([
      "kubectl annotate --overwrite namespace ant trickstercache.org/hosts='old.test, :5432, a.test'",
      "kubectl annotate namespace bee trickstercache.org/hosts='b.test'",
      '',
    ]);
    expect(remarks).to.contain('Namespace bee is not in these files').and.not.to.contain('Namespace ant');
  });

  it('prints nothing once the grants are complete', () => {
    const { text, remarks } = grants([namespaceWith('ant', 'a.test'), ...routeOf('ant/web', 'a.test', '/')]);
    expect([text, remarks.includes('no grant is missing')]).to.deep.equal(['', true]);
  });

  it('does not call the grants complete if the files lack a Namespace', () => {
    const { remarks } = grants(routeOf('ant/web', 'a.test', '/'), { hostname_grants: 'block' });
    expect(remarks)
      .to.contain('Namespace ant is not in these files')
      .and.not.to.contain('no grant is missing');
  });

  it('grants nothing to the redirect of the platform, or for a class that sets none', () => {
    const filters = [{ type: 'RequestRedirect', requestRedirect: { scheme: 'https' } }];
    const objects = [
      k8s.httpRoute('infra/redirect', 'gw', [{ filters }]),
      ...routeOf('ant/web', 'a.test', '/'),
    ];
    expect(grants(objects).byNamespace).to.deep.equal({ ant: 'a.test' });
    expect(grants(objects, { hostname_grants: 'none' }).byNamespace).to.deep.equal({});
  });

  it('grants the port of a ListenerSet only if its Gateway lacks it', () => {
    const listeners = [80, 8080].map((port) => ({
      name: `p${port}`,
      port,
      protocol: 'HTTP',
      hostname: 'a.test',
    }));
    const set = k8s.manifest('ListenerSet', 'ant/own', {
      parentRef: { name: 'gw', namespace: 'infra' },
      listeners,
    });
    expect(grants([set]).byNamespace).to.deep.equal({ ant: ':8080, a.test' });
  });

  it('divides a shared host by its prefixes', () => {
    const objects = [
      ...routeOf('ant/web', 'a.test', '/', '/cart', '/blog/admin'),
      ...routeOf('bee/web', 'a.test', '/blog', '/blog/new'),
    ];
    const { byNamespace, exitCode } = grants(objects, SHARING);
    expect(byNamespace).to.deep.equal({ ant: 'a.test, a.test/blog/admin', bee: 'a.test/blog' });
    expect(exitCode).to.equal(0);
  });

  it('divides a host that Ingresses share', () => {
    const ingresses = Object.entries({ ant: '/', bee: '/blog' }).flatMap(([team, path]) => [
      k8s.ingress(`${team}/web`, {
        ingressClassName: 'own',
        rules: [k8s.ingressRule('a.test', 'web', path)],
      }),
      k8s.service(`${team}/web`),
    ]);
    const parameters = { kind: 'ConfigMap', scope: 'Namespace', namespace: 'infra', name: 'class' };
    const own = k8s.manifest('IngressClass', 'own', { controller: CONTROLLER_NAME, parameters });
    expect(grants([own, ...ingresses], SHARING).byNamespace).to.deep.equal({
      ant: 'a.test',
      bee: 'a.test/blog',
    });
  });

  for (const path of ['=/blog', '~/b.*g'])
    it(`shares a host equally if a team has the match ${path}`, () => {
      const objects = [...routeOf('ant/web', 'a.test', '/'), ...routeOf('bee/web', 'a.test', path)];
      const { byNamespace, remarks, exitCode } = grants(objects, SHARING);
      expect(byNamespace).to.deep.equal({ ant: 'a.test', bee: 'a.test' });
      expect(remarks).to.contain('a.test is granted to namespaces ant, bee alike');
      expect(exitCode).to.equal(0);
    });

  it('fails if a request would go to another route', () => {
    const { remarks, exitCode } = grants([
      namespaceWith('bee', 'a.test/blog'),
      ...routeOf('ant/web', 'a.test', '/'),
    ]);
    expect(remarks).to.match(
      /cannot express http:\/\/a.test \/blog.*HTTPRoute ant\/web now, and would go to no route/,
    );
    expect(exitCode).to.equal(1);
  });

  it("quotes a team's path for the shell", () => {
    const { text } = grants(
      [...routeOf('ant/web', 'a.test', '/'), ...routeOf('bee/web', 'a.test', "/it's$(x)&y")],
      SHARING,
    );
    const words = execFileSync('sh', ['-c', text.replaceAll(/^kubectl/gm, 'echo')], { encoding: 'utf8' });
    expect(words).to.contain("hosts=a.test/it's$(x)&y\n");
  });

  it('follows the record of hostnames in a cluster, and names that cluster in its commands', async () => {
    const base = [
      ...platformWith({}),
      ...['ant', 'bee', 'infra'].map((name) => k8s.manifest('Namespace', name)),
    ];
    const [ant = [], bee = []] = ['ant', 'bee'].map((team) => routeOf(`${team}/web`, 'a.test', '/'));
    const first = { ...testInput(clusterFrom(toObjects([...base, ...bee]))), hostRecord: '' };
    const record = createTranslator(testSettings(), fakeLibraries())(first).planHostRecord?.();
    const { name, key } = hostRecordLocation('system', CONTROLLER_NAME);
    const objects = [
      ...[...base, ...ant, ...bee],
      k8s.configMap('system/settings', { 'trickster-gateway.yaml': '{}' }),
      k8s.configMap(`system/${name}`, { [key]: record }),
    ];
    const json = ([, resource = '']: readonly string[]): Promise<unknown> => {
      const { kind } = KINDS.find(({ plural }) => plural === resource.split('.')[0]) ?? {};
      const pods = [{ spec: { volumes: [{ configMap: { name: 'settings' } }] } }];
      return Promise.resolve({
        items: resource === 'pods' ? pods : objects.filter((one) => one.kind === kind),
      });
    };
    const { text } = await grantsOfCluster(
      { gatewayNamespace: 'system', selector: '', context: 'prod' },
      { json },
    );
    expect(text).to.equal(
      "kubectl --context='prod' annotate namespace bee trickstercache.org/hosts='a.test'\n",
    );
  });
});
