import type { ResponseRate } from '../../ir/access-control.js';
import { named, section, value } from '../fields.js';
import { sizeFrom } from '../readers.js';

export type ResponseRateOptions = Omit<ResponseRate, 'key' | 'type'>;

const responseRateSection = section(
  {
    max_per_second: value(sizeFrom(1024), {
      meaning: 'The maximum body bytes per second for each response, at least 1Ki.',
    }),
    after: value(sizeFrom(0), { default: 0, meaning: 'The number of bytes sent before throttling starts.' }),
  },
  ({ max_per_second: bytesPerSecond, after: afterBytes }): ResponseRateOptions => ({
    bytesPerSecond,
    afterBytes,
  }),
);

export const responseRatesSection = named(responseRateSection, { named: 'name', isLive: true, default: {} });
