import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { expect } from 'chai';

import type { Explanation } from '../../../src/operations/management/api/routes.js';
import { explainCommand } from '../../../src/tools/cli/explain-command.js';
import { explainFiles } from '../../../src/tools/cli/explain-files.js';
import { gatewayCommand } from '../../support/launch-gateway.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';

const NAMES = ['blue', 'green', 'red'];
const rule = (service: string, ...matches: object[]) => ({ matches, ...k8s.ruleTo(service) });
const route = (name: string, hostnames: string[], rules: object[], parent = 'gw') =>
  k8s.manifest('HTTPRoute', `shop/${name}`, { parentRefs: [{ name: parent }], hostnames, rules });

describe('explain --source', function () {
  this.timeout(60_000);
  const backends = NAMES.map((name) => createServer((_request, response) => response.end(name)));
  let gateway: TestGateway;
  let objects: readonly object[];

  before(async () => {
    await Promise.all(backends.map((one) => once(one.listen(0, '127.0.0.1'), 'listening')));
    gateway = await startGateway({
      objects: ({ http: port }) =>
        (objects = [
          k8s.gatewayClass(),
          k8s.addressPool(),
          k8s.gateway('shop/gw', [{ name: 'http', protocol: 'HTTP', port }]),
          ...NAMES.map((name, i) =>
            k8s.serviceAt(`shop/${name}`, (backends[i]?.address() as AddressInfo).port),
          ),
          route(
            'exact',
            ['a.shop.test'],
            [
              rule('blue', { path: { value: '/api' } }),
              rule('green', { path: { value: '/api' }, method: 'POST' }),
              rule('red', { path: { value: '/api/v2' }, headers: [{ name: 'canary', value: 'yes' }] }),
            ],
          ),
          route('wild', ['*.shop.test'], [rule('green', { queryParams: [{ name: 'q', value: '1' }] })]),
          route('closed', ['closed.test'], [k8s.ruleTo('blue')]),
          k8s.trafficPolicy('shop/login', 'closed', {
            authentication: { basic: { usersFrom: { name: 'no' } } },
          }),
        ]),
    });
  });

  after(async () => {
    await gateway.stop();
    for (const one of backends) one.close();
  });

  it('agrees with served traffic and with the running gateway', async () => {
    const seen = new Set<string>();
    for (const host of ['a.shop.test', 'b.shop.test', 'closed.test', 'other.test'])
      for (const path of ['/', '/api', '/api/v2/x', '/apix?q=1', '/x/../api'])
        for (const [method, header] of [['GET'], ['POST'], ['GET', 'canary: yes']] as const) {
          const words = [method, `http://${host}:${gateway.ports.http}${path}`];
          const options = { header: header ? [header] : [], output: 'json' };
          const { text } = await explainFiles(words, [gateway.files.source], {
            ...options,
            ...gateway.files,
          });
          const live = await explainCommand(words, { ...options, mgmt: gateway.mgmt });
          const [ofFiles, ofGateway] = [text, live].map(
            (one) => (JSON.parse(one) as Explanation).answers?.[0],
          );
          expect({ ...ofFiles, problems: 0 }).to.deep.equal({ ...ofGateway, problems: 0 });

          const headers = header && { canary: 'yes' };
          const { status, body } = await sendRequest(gateway.ports, { host, path, method, headers });
          const { rule: found, summary } = ofFiles ?? {};
          const outcome = status === 200 ? body : String(status);
          expect(found ? (found.refusal ?? found.backends[0]?.id) : summary, words.join(' ')).to.include(
            outcome,
          );
          seen.add(outcome);
        }
    expect([...seen]).to.have.members([...NAMES, '404', '500']);
  });

  for (const [what, port] of [
    ['alone on its port', () => 8099],
    ['beside one that is served', () => gateway.ports.http],
  ] as const)
    it(`names a refused Gateway ${what}, as the running gateway does`, async () => {
      const listeners = [{ name: 'web', protocol: 'HTTP', port: port(), hostname: 'new.test' }];
      const infrastructure = { parametersRef: { group: 'example.net', kind: 'Proxy', name: 'p' } };
      await gateway.edit([
        ...objects,
        k8s.manifest('Gateway', 'shop/new', { gatewayClassName: 'trickster', listeners, infrastructure }),
        route('new', ['new.test'], [k8s.ruleTo('blue')], 'new'),
      ]);
      const explainBoth = async (host: string): Promise<string[]> => {
        const words = [`http://${host}:${port()}/`];
        return [
          (await explainFiles(words, [gateway.files.source], gateway.files)).text,
          await explainCommand(words, { mgmt: gateway.mgmt }),
        ];
      };
      for (const text of await explainBoth('new.test'))
        expect(text)
          .to.include('Listener web of Gateway shop/new is not served.')
          .and.include('parametersRef');
      for (const text of await explainBoth('a.shop.test')) expect(text).not.to.include('shop/new');
    });

  describe('on the command line', () => {
    const LONE = k8s.yamlOf([route('lone', ['shop.test'], [k8s.ruleTo('web')])]);
    const run = (words: string[], input = LONE, variables = {}) => {
      const [program, ...rest] = gatewayCommand(['explain', ...words]);
      return spawnSync(program, rest, { input, encoding: 'utf8', env: { ...process.env, ...variables } });
    };

    it('explains a lone route, with the warnings of validate and the limits of files', () => {
      const { stdout, stderr, status } = run([
        '--source',
        '-',
        '--add-missing-resources',
        'http://shop.test',
      ]);
      expect(stdout).to.include('matches rule 0 of HTTPRoute shop/lone').and.include('not in these files');
      expect(stderr).to.include('warning: HTTPRoute shop/lone').and.include('only a running gateway knows');
      expect(status).to.equal(0);
      expect(run(['--source', '-', 'http://shop.test']).stderr).to.include('--add-missing-resources');
    });

    it('assumes the certificate of an HTTPS listener, with a warning', () => {
      const tls = { certificateRefs: [{ name: 'issued-later' }] };
      const secure = k8s.gateway('shop/gw', [{ name: 'https', protocol: 'HTTPS', port: 443, tls }]);
      const input = `${LONE}---\n${k8s.yamlOf([k8s.gatewayClass(), secure])}`;
      const words = ['--source', '-', 'https://shop.test'];
      const { stdout, stderr } = run(words, input);
      expect(stdout).to.include('matches rule 0');
      expect(stderr).to.include('Secret shop/issued-later is not in these files');
    });

    it('blames an invalid certificate, and not the address that files cannot have', () => {
      const tls = { certificateRefs: [{ name: 'issued-later' }] };
      const listeners = [
        { name: 'http', protocol: 'HTTP', port: 80 },
        { name: 'https', protocol: 'HTTPS', port: 443, tls },
      ];
      const empty = k8s.tlsSecret('shop/issued-later', { certificate: '', privateKey: '' });
      const published = k8s.manifest('Service', 'trickster-gateway/trickster-gateway', {
        type: 'LoadBalancer',
        ports: [
          { name: 'http', port: 80 },
          { name: 'https', port: 443 },
        ],
      });
      const input = k8s.yamlOf([k8s.gatewayClass(), k8s.gateway('shop/gw', listeners), published, empty]);
      const config = '--config=config/production/kustomize/trickster-gateway.yaml';
      const { stdout } = run(['--source', '-', config, 'https://shop.test'], input);
      expect(stdout).to.include('shop/issued-later').and.not.include('no address');
    });

    it('exits with 1 for an invalid file, and with 2 for flags that do not fit', () => {
      expect(run(['--source', '-', 'http://shop.test'], LONE.replace('rules', 'rulez')).status).to.equal(1);
      for (const flags of [['--source', '-', 'examples'], ['--source=-', '--mgmt=x'], ['--config=x']])
        expect(run([...flags, 'http://shop.test']).status, flags.join(' ')).to.equal(2);
    });

    it('still queries the gateway where TRICKSTER_SOURCE and TRICKSTER_CONFIG are set', () => {
      const variables = { TRICKSTER_SOURCE: 'examples/shop', TRICKSTER_CONFIG: gateway.files.config };
      const { stderr, status } = run(['--mgmt', 'http://127.0.0.1:1', 'http://shop.test'], '', variables);
      expect([status, stderr.includes('127.0.0.1:1')]).to.deep.equal([3, true]);
    });
  });
});
