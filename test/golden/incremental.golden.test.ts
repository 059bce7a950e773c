import { expect } from 'chai';

import { readdirSync, readFileSync } from 'node:fs';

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
