import { list, section, value } from '../../shared/formats/options/fields.js';
import { integerWithin, readText } from '../../shared/formats/options/readers.js';

/** The built-in backend that the samples use. */
export interface DemoOriginOptions {
  readonly address: string;
  readonly ports: readonly number[];
}

export const demoOriginSection = section(
  {
    listen_address: value(readText, {
      default: '127.0.0.1',
      meaning:
        'The listen address of the built-in demo backend, which starts only if this section is present.',
    }),
    listen_ports: list(value(integerWithin(0, 65_535), { meaning: '' }), {
      minItems: 1,
      meaning: 'The ports of the demo backend.',
    }),
  },
  (given): DemoOriginOptions => ({ address: given.listen_address, ports: given.listen_ports }),
  {},
);
