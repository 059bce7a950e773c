import { expect } from 'chai';

import type { ResponseStep } from '../../../../../src/engine/pipeline/exchange/exchange.js';
import {
  RESPONDED,
  type StepOutcome,
} from '../../../../../src/engine/pipeline/exchange/steps/step-outcome.js';
import { Redirect } from '../../../../../src/engine/pipeline/filters/compile-filters.js';
import type { RequestRedirect } from '../../../../../src/shared/ir/http-filter.js';
import { FakeExchange, routeEntryOf } from '../../../../support/engine/fake-exchange.js';

function redirect(exchange: FakeExchange, filter: Omit<RequestRedirect, 'type'>): StepOutcome {
  return new Redirect({ type: 'redirect', ...filter }).run(exchange);
}

describe('redirect', () => {
  const secure = { secure: true, publicPort: 443 };
  const cases: readonly (readonly [
    name: string,
    filter: Partial<RequestRedirect>,
    context: { secure?: boolean; publicPort?: number },
    location: string,
  ])[] = [
    ['scheme https on 80', { scheme: 'https' }, {}, 'https://a.test/x?q=1'],
    ['scheme https on 8080', { scheme: 'https' }, { publicPort: 8080 }, 'https://a.test/x?q=1'],
    ['port on 80', { port: 8443 }, {}, 'http://a.test:8443/x?q=1'],
    ['hostname on 80', { hostname: 'b.test' }, {}, 'http://b.test/x?q=1'],
    ['hostname on 8080', { hostname: 'b.test' }, { publicPort: 8080 }, 'http://b.test:8080/x?q=1'],
    ['hostname on 443', { hostname: 'b.test' }, secure, 'https://b.test/x?q=1'],
    [
      'hostname on 8443',
      { hostname: 'b.test' },
      { ...secure, publicPort: 8443 },
      'https://b.test:8443/x?q=1',
    ],
    ['http and 80', { scheme: 'http', port: 80 }, { publicPort: 8080 }, 'http://a.test/x?q=1'],
    ['https and 443', { scheme: 'https', port: 443 }, {}, 'https://a.test/x?q=1'],
    ['http and 443', { scheme: 'http', port: 443 }, {}, 'http://a.test:443/x?q=1'],
    ['http on 443', { scheme: 'http' }, secure, 'http://a.test/x?q=1'],
    ['full path', { path: { type: 'full', value: '/y' } }, {}, 'http://a.test/y?q=1'],
    ['with a query', { path: { type: 'full', value: '/y?from=x' } }, {}, 'http://a.test/y?from=x&q=1'],
    ['without its own query', { path: { type: 'full', value: '/y?' } }, {}, 'http://a.test/y'],
    ['with another query alone', { path: { type: 'full', value: '/y?z=1?' } }, {}, 'http://a.test/y?z=1'],
    ['with a fragment', { path: { type: 'full', value: '/y#a b' } }, {}, 'http://a.test/y?q=1#a%20b'],
    ['prefix', { path: { type: 'prefix', value: '/y' } }, {}, 'http://a.test/y?q=1'],
  ];
  for (const [name, filter, context, location] of cases) {
    it(`${name}: ${location}`, () => {
      const exchange = new FakeExchange(
        { authority: 'A.test:1234', target: '/x?q=1' },
        { context, matchedPrefix: '/x' },
      );
      expect(redirect(exchange, { status: 302, ...filter })).to.equal(RESPONDED);
      expect(exchange.status).to.equal(302);
      expect(exchange.sent).to.deep.equal({ location, 'content-length': '0' });
    });
  }

  it('replaces a prefix whose slashes are repeated', () => {
    const locationOf = (target: string): string | undefined => {
      const exchange = new FakeExchange({ target }, { matchedPrefix: '/x/y' });
      redirect(exchange, { status: 302, path: { type: 'prefix', value: '/z' } });
      return exchange.sent['location'];
    };
    expect(locationOf('//x//y/a?b=//c')).to.equal('http://a.test/z/a?b=//c');
    expect(locationOf('/x/y//a//b')).to.equal('http://a.test/z/a//b');
  });

  it('has what the rule specifies about responses', () => {
    const exchange = new FakeExchange({ target: '/x' });
    const hsts: ResponseStep = {
      run: (_exchange, head) => {
        head.fields.set('strict-transport-security', 'max-age=1');
      },
    };
    exchange.rule = routeEntryOf('/', { responseSteps: [hsts] }).rule;
    redirect(exchange, { status: 301, scheme: 'https' });
    expect(exchange.sent).to.deep.equal({
      location: 'https://a.test/x',
      'content-length': '0',
      'strict-transport-security': 'max-age=1',
    });
  });

  it('is sure of an absolute location whatever the path', () => {
    const locationOf = (target: string): string | undefined => {
      const exchange = new FakeExchange({ target });
      redirect(exchange, { status: 301, hostname: 'b.test' });
      return exchange.sent['location'];
    };
    expect(locationOf('//evil.test')).to.equal('http://b.test//evil.test');
    expect(locationOf('*')).to.equal('http://b.test/');
  });
});
