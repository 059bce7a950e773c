import { expect } from 'chai';

import type { JsonObject } from '../../../../src/control-plane/kube/client/json.js';
import { translate } from '../../../../src/control-plane/translation/translate.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../support/translation/fake-libraries.js';
import {
  FROM_ALL,
  gatewayManifest,
  HTTP_LISTENER,
  OUR_CLASS,
  routeManifest,
  serverIn,
} from '../../../support/translation/manifests.js';
import { testInput, testSettings } from '../../../support/translation/settings.js';

const HOST = 'www.shop.test';
const SECRET = k8s.secret(
  'infra/tls',
  { 'tls.crt': 'CERT names=*.shop.test pair=1', 'tls.key': 'KEY pair=1' },
  'kubernetes.io/tls',
);
const HTTPS = { name: 'https', port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'tls' }] } };
const BASE = [
  OUR_CLASS,
  SECRET,
  gatewayManifest('infra/edge', { listeners: [HTTP_LISTENER, { ...HTTPS, ...FROM_ALL }] }),
];
const OWN_GATEWAY = gatewayManifest('shop/own', { listeners: [{ ...HTTP_LISTENER, hostname: HOST }] });
const route = (id: string, hostname: string, parent = 'infra/edge', more = {}): JsonObject =>
  routeManifest(id, hostname, [parent], { rules: [{}], ...more });
const [OWNER, WILDCARD] = [route('shop/www', HOST), route('data/any', '*.shop.test')];
const ON_HTTPS = { parentRefs: [{ namespace: 'infra', name: 'edge', sectionName: 'https' }] };

function translated(objects: readonly JsonObject[], hostRecord: string) {
  const cluster = clusterFrom([...BASE, ...objects].map((raw) => objectFrom(raw, 'tolerant')));
  return translate(testSettings(), fakeLibraries(), testInput(cluster, { hostRecord }));
}

describe('a recorded hostname whose route is not restored yet', () => {
  for (const [name, owner, others, wanted] of [
    ["another namespace's wildcard", OWNER, [WILDCARD], 'none'],
    ['a wildcard on another Gateway', route('shop/www', HOST, 'shop/own'), [OWN_GATEWAY, WILDCARD], 'none'],
    ['a wildcard on port 80, for an HTTPS host', route('shop/www', HOST, '', ON_HTTPS), [WILDCARD], 'none'],
    ["its own namespace's wildcard", OWNER, [route('shop/any', '*.shop.test')], 'shop/any'],
  ] as const)
    it(`is ${wanted === 'none' ? 'not ' : ''}served by ${name}`, () => {
      const first = translated([owner, ...others.filter(({ kind }) => kind === 'Gateway')], '')
        .planHostRecord!();
      const before = translated([owner, ...others], first).planHostRecord!();
      const { configuration } = translated(others, `restored\n${before}`);
      expect(serverIn(configuration, `http://${HOST}/`)).to.equal(wanted);
      expect(serverIn(configuration, 'http://other.shop.test/')).to.match(/\/any$/);
    });
});
