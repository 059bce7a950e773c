import { expect } from 'chai';

import {
  parseNamespacedName,
  parseObjectKey,
  splitRouteKey,
} from '../../../../src/shared/formats/object-keys.js';

describe('object keys', () => {
  const keys = {
    'GatewayClass/edge': ['GatewayClass', '', 'edge', undefined],
    'Gateway/infra/edge/https': ['Gateway', 'infra', 'edge', 'https'],
    'HTTPRoute/shop/ingress:web:1@Gateway/infra/edge/https': [
      'HTTPRoute',
      'shop',
      'ingress:web:1',
      undefined,
    ],
    'Service/shop/cart/80~a1': ['Service', 'shop', 'cart', '80'],
    'Service/shop/cart/80/h2c': ['Service', 'shop', 'cart', '80'],
  };
  for (const [key, [kind, namespace, name, section]] of Object.entries(keys))
    it(`reads ${key}`, () => {
      expect(parseObjectKey(key)).to.deep.equal({ kind, namespace, name, section });
    });

  it('reads a name with or without a namespace', () => {
    expect(['shop/cart', 'edge'].map(parseNamespacedName)).to.deep.equal([
      { namespace: 'shop', name: 'cart' },
      { namespace: '', name: 'edge' },
    ]);
  });

  it('splits a route from its Gateway', () => {
    expect(splitRouteKey('HTTPRoute/a/b@Gateway/c/d')).to.deep.equal({
      route: 'HTTPRoute/a/b',
      gateway: 'Gateway/c/d',
    });
  });
});
