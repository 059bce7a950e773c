import { expect } from 'chai';

import {
  EMPTY_CONFIGURATION,
  type ProxyConfiguration,
} from '../../../../src/shared/ir/proxy-configuration.js';
import { strangeHosts } from '../../../../src/control-plane/purges/cache-purges.js';
import { purgeRequest } from '../../../support/purge-request.js';
import { configurationOf } from './served-routes.js';

describe('hosts of a CachePurge', () => {
  const strange = (
    configuration: ProxyConfiguration,
    named: Parameters<typeof purgeRequest>[0],
  ): readonly string[] => strangeHosts(purgeRequest({ namespace: 'shop', ...named }), configuration);

  it('are those of routes of its namespace, whatever port or case they are written with', () => {
    const configuration = configurationOf({ shop: ['shop.test', '*.cdn.test'], blog: ['blog.test'] });
    const named = {
      urls: ['https://SHOP.test/cart', 'http://a.b.cdn.test:8080/'],
      prefixes: ['https://shop.test/static'],
      hosts: ['shop.test:8443', 'x.cdn.test'],
      tags: ['anything'],
    };
    expect(strange(configuration, named)).to.deep.equal([]);
    expect(strange(configuration, { everything: true })).to.deep.equal([]);
    expect(
      strange(configuration, { urls: ['http://blog.test/'], hosts: ['cdn.test', 'blog.test'] }),
    ).to.deep.equal(['blog.test', 'cdn.test']);
    expect(strange(EMPTY_CONFIGURATION, { hosts: ['shop.test'] })).to.deep.equal(['shop.test']);
  });

  it('are all when a route of the namespace responds for all', () => {
    expect(strange(configurationOf({ shop: [''] }), { hosts: ['any.test', '[::1]:80'] })).to.deep.equal([]);
  });
});
