import { list, section, value } from '../fields.js';
import { integerWithin, readText } from '../readers.js';

/** A small origin to try things with. */
export interface DemoOriginOptions {
  readonly address: string;
  readonly ports: readonly number[];
}

export const demoOriginSection = section(
  {
    listen_address: value(readText, {
      default: '127.0.0.1',
      meaning: 'a small origin to try things with; absent: not started',
    }),
    listen_ports: list(value(integerWithin(0, 65_535), { meaning: '' }), {
      minItems: 1,
      meaning: 'its ports',
    }),
  },
  (given): DemoOriginOptions => ({ address: given.listen_address, ports: given.listen_ports }),
  {},
);
