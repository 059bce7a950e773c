import type { ResponseRateInput } from '../../translation/controls/response-rate.js';
import { named, section, value } from '../fields.js';
import { sizeFrom } from '../readers.js';

const responseRateSection = section(
  {
    max_per_second: value(sizeFrom(1024), {
      meaning: 'The maximum body bytes per second for each response, at least 1Ki.',
    }),
    after: value(sizeFrom(0), { default: 0, meaning: 'The number of bytes sent before throttling starts.' }),
  },
  ({ max_per_second: maxPerSecond, after }): ResponseRateInput => ({ maxPerSecond, after }),
);

export const responseRatesSection = named(responseRateSection, { named: 'name', isLive: true, default: {} });
