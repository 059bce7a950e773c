import { expect } from 'chai';

import { validateCommand } from '../../../../src/tools/cli/validate-command.js';
import { type Fields, migrate, siteRoute } from '../../../support/app/migrated-site.js';
import * as k8s from '../../../support/manifests.js';
import { FROM_ALL } from '../../../support/translation/manifests.js';

const COOKIE = '%RESP(set-cookie)%; Max-Age=60';
const ADDRESS = '%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%';
const VARIABLES = [
  COOKIE,
  ADDRESS,
  't=%START_TIME(%s.%3f)%',
  '%REQ(:authority):10%',
  '%DOWNSTREAM_PEER_FINGERPRINT_256%',
  '%HOSTNAME%',
];
const TEXTS = [
  '100%',
  '50%OFF%',
  '%EF%BB%BF',
  "filename*=UTF-8''Zo%C3%AB%20%C3%A9TAT_A%20(1).pdf",
  '%APPDATA%',
];

const modifier = (side: 'Request' | 'Response', name: string, value: string): Fields => ({
  type: `${side}HeaderModifier`,
  [`${side.toLowerCase()}HeaderModifier`]: { set: [{ name, value }] },
});

const site = (
  controllerName: string,
  filters: readonly Fields[],
  ofBackend: readonly Fields[] = [],
): readonly Fields[] => [
  k8s.manifest('GatewayClass', 'old', { controllerName }),
  k8s.dated('Gateway', 'infra/edge', {
    gatewayClassName: 'old',
    listeners: [{ name: 'http', port: 8080, protocol: 'HTTP', ...FROM_ALL }],
  }),
  k8s.serviceAt('shop/echo', 3000),
  siteRoute('web', [{ filters, backendRefs: [{ name: 'echo', port: 80, filters: ofBackend }] }]),
];

describe("Envoy's variables in header values", () => {
  const validate = (filters: readonly Fields[], ofBackend?: readonly Fields[]) =>
    validateCommand(['-'], {
      strict: true,
      standardInput: Buffer.from(
        k8s.yamlOf(site('trickstercache.org/gateway-controller', filters, ofBackend)),
      ),
    });

  for (const value of VARIABLES)
    it(`get a warning from validate: ${value}`, () => {
      const { text, exitCode } = validate(
        [modifier('Response', 'X-A', value)],
        [modifier('Request', 'X-A', value)],
      );
      expect(text).to.include('spec.rules[0].filters[0].responseHeaderModifier.set[0].value');
      expect(text).to.include('spec.rules[0].backendRefs[0].filters[0].requestHeaderModifier.set[0].value');
      expect(exitCode).to.equal(1);
    });

  for (const value of TEXTS)
    it(`are not confused with ${value}`, async () => {
      const filters = [modifier('Response', 'X-A', value)];
      const { text, exitCode } = validate(filters);
      expect(exitCode, text).to.equal(0);
      const migrated = await migrate(site('gateway.envoyproxy.io/gatewayclass-controller', filters));
      expect(migrated.text).to.include('X-A');
      expect(migrated.report).not.to.include('not expanded');
    });

  for (const controller of [
    'io.cilium/gateway-controller',
    'istio.io/gateway-controller',
    'example.com/other',
  ])
    it(`are converted or reported by migrate for ${controller}`, async () => {
      const filters = [modifier('Request', 'X-Real-IP', ADDRESS), modifier('Response', 'Set-Cookie', COOKIE)];
      const { text, report } = await migrate(
        site(controller, filters, [modifier('Request', 'X-Pod', '%HOSTNAME%')]),
      );
      expect(text).to.include('${client_ip}').and.not.to.include(ADDRESS);
      expect(report).to.include(`the header Set-Cookie gets the text ${COOKIE}`);
      expect(report).to.include('the header X-Pod gets the text %HOSTNAME%');
    });
});
