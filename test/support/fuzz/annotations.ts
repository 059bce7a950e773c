/** A whole translation of two Ingresses in two namespaces. The input has the annotations of one. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';

import * as fc from 'fast-check';
import { parseAllDocuments } from 'yaml';

import { parseObject } from '../../../src/control-plane/apis/validate.js';
import { translate } from '../../../src/control-plane/translation/translate.js';
import { SNIPPET_CASES } from '../ingress/snippets/snippet-cases.js';
import * as k8s from '../manifests.js';
import { clusterFrom, objectFrom } from '../translation/cluster.js';
import { fakeLibraries } from '../translation/fake-libraries.js';
import { annotations } from '../translation/random-ingresses.js';
import { testInput, testSettings } from '../translation/settings.js';
import { bytesOf } from './peer.js';
import type { Target } from './target.js';

type Annotations = Readonly<Record<string, string>>;

const PREFIX = 'nginx.ingress.kubernetes.io/';

/** `name=value`, without the prefix, separated by NUL. */
function inputOf(given: Annotations): string {
  const pairs = Object.entries(given).filter(([, value]) => value !== '');
  const text = pairs.map(([name, value]) => `${name.replace(PREFIX, '')}=${value}`).join('\0');
  return Buffer.from(text).toString('latin1');
}

function annotationsOf(input: string): Annotations {
  const pairs = bytesOf(input).toString().split('\0');
  const matches = pairs.map((pair) => /^([a-z\d-]{1,63})=(.*)$/s.exec(pair)).filter((one) => one !== null);
  return Object.fromEntries(matches.map(([, name = '', value = '']) => [PREFIX + name, value]));
}

/** The annotations of the Ingresses in the integration and golden tests. */
function annotationsInManifests(): readonly Annotations[] {
  const patterns = ['integration/ingress/manifests/**/*.yaml', 'golden/testdata/ingress-nginx*.in.yaml'];
  return globSync(patterns.map((pattern) => `${import.meta.dirname}/../../${pattern}`))
    .sort()
    .flatMap((file) => parseAllDocuments(readFileSync(file, 'utf8')))
    .map((document) => document.toJS() as k8s.Manifest | null)
    .flatMap((object) => (object?.kind === 'Ingress' ? [object.metadata.annotations ?? {}] : []));
}

function ingressIn(namespace: string, given: Annotations): k8s.Manifest {
  const rules = [k8s.ingressRule(`${namespace}.test`, 'app')];
  return k8s.ingress(`${namespace}/app`, { rules }, { annotations: given });
}

const OTHERS = [
  k8s.ingressClass(),
  k8s.service('shop/app'),
  k8s.service('shop/other'),
  k8s.service('bystander/app'),
  ingressIn('bystander', {}),
].map((one) => objectFrom(one));
const [SETTINGS, LIBRARIES] = [testSettings(), fakeLibraries()];

function translateWith(input: string): ReturnType<typeof translate> {
  const parsed = parseObject('Ingress', ingressIn('shop', annotationsOf(input)));
  const objects = 'object' in parsed ? [...OTHERS, parsed.object] : OTHERS;
  return translate(SETTINGS, LIBRARIES, testInput(clusterFrom(objects)));
}

const SEEDS = [
  ...(await fc.sample(annotations, { seed: 1, numRuns: 50 })),
  ...annotationsInManifests(),
  ...Object.values(SNIPPET_CASES).map(({ server = '', location = '' }) => ({
    'server-snippet': server,
    'configuration-snippet': location,
  })),
];

export const ANNOTATIONS: Target = {
  // Kubernetes allows 256 KiB for all annotations of an object.
  maxLength: 250_000,
  // Linear work takes seconds at that size: each of 20,000 aliases is a host.
  maxMs: 10_000,
  seeds: [...new Set(SEEDS.map(inputOf))].filter((input) => input !== ''),
  words: [
    '$host',
    '${',
    '$1',
    'a;',
    'https://',
    ', ',
    '\n',
    'true',
    '__proto__',
    'constructor',
    '%',
    '[',
    ':',
  ],
  run: translateWith,
  check(input) {
    const text = JSON.stringify(translateWith(input).configuration, (_name, value: unknown) => {
      assert.ok(!Number.isNaN(value), 'the configuration contains NaN');
      return typeof value === 'bigint' ? String(value) : value;
    });
    assert.ok(text.includes('bystander.test'), "another namespace's Ingress is not served");
  },
};
