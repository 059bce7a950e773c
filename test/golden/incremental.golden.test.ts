import { deepStrictEqual } from 'node:assert';

import { expect } from 'chai';

import { readdirSync, readFileSync } from 'node:fs';

import { isOfKind } from '../../src/control-plane/apis/objects.js';
import { createTranslator, translate } from '../../src/control-plane/translation/translate.js';
import { clusterFrom } from '../support/translation/cluster.js';
import { fakeLibraries } from '../support/translation/fake-libraries.js';
import { testInput, testSettings } from '../support/translation/settings.js';
import { printCase, readCase } from './golden-case.js';

const folder = new URL('./testdata/', import.meta.url);
const CASES =
  /^(gateway-address-routability|gateway-service-inheritance|listener-|required-policy|route-hostname-intersection|telemetry-policy|traffic-policy-listeners|xbackend).*\.in\.yaml$/;

describe('removing an object of a golden case and adding it again gives what a fresh translator gives', () => {
  for (const file of readdirSync(folder).filter((name) => CASES.test(name))) {
    it(file, () => {
      const { objects } = readCase(readFileSync(new URL(file, folder), 'utf8'));
      const [settings, libraries] = [testSettings(), fakeLibraries()];
      const translator = createTranslator(settings, libraries);
      const publishedPorts = { service: 'infra/edge', ports: ['80/TCP'] };
      for (const present of objects.flatMap((gone) => [objects.filter((one) => one !== gone), objects])) {
        const input = testInput(clusterFrom(present), { publishedPorts });
        expect(printCase(translator(input))).to.equal(printCase(translate(settings, libraries, input)));
      }
    });
  }
});

describe('a change of only a Secret in a golden case', () => {
  it('gives what a fresh translator gives', () => {
    let renewals = 0;
    for (const file of readdirSync(folder).filter((name) => name.endsWith('.in.yaml'))) {
      const text = readFileSync(new URL(file, folder), 'utf8');
      if (!text.includes('kind: Secret')) continue;
      const { objects, options } = readCase(text);
      const { defaultCertificate: secret, lastGood } = options;
      const settings = testSettings(secret === undefined ? {} : { defaultCertificate: { secret } });
      const libraries = fakeLibraries({ lastGoodCertificate: (key) => lastGood?.[key] });
      const [translator, cluster] = [createTranslator(settings, libraries), clusterFrom(objects)];
      const first = translator(testInput(cluster, { hostRecord: '' }));
      const renewed = readCase(text.replaceAll('pair=', 'pair=9')).objects.filter((one) =>
        isOfKind('Secret', one),
      );
      for (const secrets of [
        renewed,
        ...renewed.map((gone) => renewed.filter((one) => one !== gone)),
        renewed,
      ]) {
        const input = testInput({ ...cluster, Secret: clusterFrom(secrets).Secret }, { hostRecord: '' });
        const [next, fresh] = [translator(input), translate(settings, libraries, input)];
        deepStrictEqual({ ...next, planHostRecord: fresh.planHostRecord }, fresh);
        // Each graph has its own function.
        if (
          next.planHostRecord === first.planHostRecord &&
          next.configuration.certificates !== first.configuration.certificates
        )
          renewals++;
      }
    }
    expect(renewals, 'renewals that keep the graph').to.be.above(10);
  }).timeout(60_000);
});
