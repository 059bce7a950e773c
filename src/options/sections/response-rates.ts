import type { ResponseRate } from '../../ir/access-control.js';
import { named, section, value } from '../fields.js';
import { sizeFrom } from '../readers.js';

export type ResponseRateOptions = Omit<ResponseRate, 'key' | 'type'>;

const responseRateSection = section(
  {
    max_per_second: value(sizeFrom(1024), {
      meaning: 'bytes of the body of a response in a second, at least 1Ki',
    }),
    after: value(sizeFrom(0), { default: 0, meaning: 'the first bytes that are not held back' }),
  },
  ({ max_per_second: bytesPerSecond, after: afterBytes }): ResponseRateOptions => ({
    bytesPerSecond,
    afterBytes,
  }),
);

export const responseRatesSection = named(responseRateSection, { named: 'name', isLive: true, default: {} });
