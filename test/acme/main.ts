/** `make test-acme`: the built gateway against pebble. */
import { batchesOf, runMocha, summarize } from '../../hack/testing/run-mocha.js';

summarize(await runMocha(batchesOf('test/acme/*.test.ts', 1)));
