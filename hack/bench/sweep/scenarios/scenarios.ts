import type { Scenario } from '../scenario.js';
import { ACCESS_CONTROLS } from './access-controls.js';
import { AUTHENTICATION } from './authentication.js';
import { BACKENDS } from './backends.js';
import { CACHE } from './cache.js';
import { COMPRESSION } from './compression.js';
import { FILTERS } from './filters.js';
import { INGRESSES } from './ingresses.js';
import { TELEMETRY } from './telemetry.js';

export const PLAIN: Scenario = { name: 'plain', title: 'HTTP/1.1 without any feature', nginx: {} };

export const SCENARIOS: readonly Scenario[] = [
  PLAIN,
  ...BACKENDS,
  ...FILTERS,
  ...ACCESS_CONTROLS,
  ...AUTHENTICATION,
  ...COMPRESSION,
  ...CACHE,
  ...INGRESSES,
  ...TELEMETRY,
];
