import { expect } from 'chai';

import { validateCommand } from '../../../src/tools/cli/validate-command.js';
import { AccessFixture } from '../../support/access/access-fixture.js';
import * as k8s from '../../support/manifests.js';

const filter = (allowedResponseHeaders?: readonly string[]): object => ({
  type: 'ExternalAuth',
  externalAuth: {
    protocol: 'HTTP',
    backendRef: { name: 'auth', port: 80 },
    http: { allowedResponseHeaders },
  },
});

describe('allowedResponseHeaders of an ExternalAuth filter', function () {
  this.timeout(60_000);
  const gateway = new AccessFixture('TCP');
  gateway.service('app', ({ headers }, response) => response.end(JSON.stringify(headers)));
  gateway.service('auth', (_, response) =>
    response.writeHead(200, { 'x-role': 'admin', 'x-hop': 'one', connection: 'x-hop' }).end(),
  );
  gateway.route('empty', [{ filters: [filter()] }]);
  gateway.route('listed', [{ filters: [filter(['X-Role', 'X-Hop'])] }]);
  gateway.route('control', [
    { filters: [filter(['X-Role', 'Expect'])] },
    { matches: [{ path: { value: '/other' } }] },
  ]);
  before(() => gateway.start());
  after(() => gateway.stop());

  it("copies no header of the service's response to the backend if it is not set", async () => {
    const { body } = await gateway.send({ host: 'empty.test' });
    expect(JSON.parse(body))
      .to.include({ host: 'empty.test' })
      .and.not.have.any.keys('x-role', 'x-hop', 'date');
  });

  it("copies the listed headers, except those that the response's Connection header names", async () => {
    const { body } = await gateway.send({ host: 'listed.test', headers: { 'x-hop': 'client' } });
    expect(JSON.parse(body)).to.include({ 'x-role': 'admin' }).and.not.have.property('x-hop');
  });

  it('responds with 500 if it lists a protocol header such as Expect', async () => {
    expect((await gateway.send({ host: 'control.test' })).status).to.equal(500);
  });
});

describe('validate, for ExternalAuth filters', () => {
  const LOCATIONS = {
    'spec.listeners[0].filters.requests[0]': (one: object) => ({
      listener: { filters: { requests: [one] } },
    }),
    'spec.rules[0].filters[0]': (one: object) => ({ rule: { filters: [one] } }),
    'spec.rules[0].backendRefs[0].filters[0]': (one: object) => ({
      rule: { backendRefs: [{ name: 'auth', port: 80, filters: [one] }] },
    }),
  };

  function validate({ listener = {}, rule = {} }: { listener?: object; rule?: object }) {
    const listeners = [{ name: 'http', port: 80, protocol: 'HTTP', ...listener }];
    const documents = Object.entries({
      GatewayClass: { controllerName: 'trickstercache.org/gateway-controller' },
      Gateway: { gatewayClassName: 'edge', listeners },
      HTTPRoute: { parentRefs: [{ name: 'edge' }], rules: [rule] },
    }).map(([kind, spec]) => JSON.stringify(k8s.manifest(kind, 'edge', spec)));
    return validateCommand(['-'], { standardInput: Buffer.from(documents.join('\n---\n')) });
  }

  for (const [path, at] of Object.entries(LOCATIONS)) {
    it(`warns if allowedResponseHeaders is not set in ${path}, and adds a note if it is empty`, () => {
      const lineAbout = (names?: readonly string[]): string | undefined =>
        validate(at(filter(names)))
          .text.split('\n')
          .find((line) => line.includes(`${path}.externalAuth.http.allowedResponseHeaders`));
      expect(lineAbout()).to.match(/: warning: .* is not set/);
      expect(lineAbout([])).to.match(/: note: .* is empty/);
      expect(lineAbout(['X-User'])).to.equal(undefined);
    });

    it(`rejects protocol headers and invalid names in the allowedResponseHeaders of ${path}`, () => {
      const names = ['Content-Length', 'TE', 'host', 'HTTP2-Settings', ':authority', 'X User'];
      const { text, exitCode } = validate(at(filter(['X-User', ...names])));
      expect(text).to.include(`remove ${names.map((name) => `"${name}"`).join(', ')}`);
      expect(exitCode).to.equal(1);
    });
  }
});
