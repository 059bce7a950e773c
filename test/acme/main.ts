/** `make test-acme`: the built gateway against pebble. */
import { globSync } from 'node:fs';

import { batchesOf, runMocha, summarize } from '../../hack/testing/run-mocha.js';

summarize(await runMocha(batchesOf(globSync('test/acme/*.test.ts'), 1)));
