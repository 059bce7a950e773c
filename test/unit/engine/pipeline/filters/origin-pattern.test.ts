import { expect } from 'chai';
import { compileOrigins } from '../../../../../src/engine/pipeline/filters/origin-pattern.js';

describe('compileOrigins', () => {
  const table: readonly (readonly [
    pattern: string,
    permitted: readonly string[],
    denied: readonly string[],
  ])[] = [
    [
      'https://*',
      [
        'https://a.test',
        'https://x.y.a.test',
        'https://localhost',
        'https://[2001:db8::1]',
        'HTTPS://A.TEST',
      ],
      [
        'http://a.test',
        'https://a.test:8443',
        'https://',
        'https://a@b.test',
        'https://a.test/x',
        'null',
        '',
      ],
    ],
    [
      'http://*:8080',
      ['http://a.test:8080', 'http://10.0.0.1:8080', 'http://[::1]:8080'],
      ['http://a.test', 'https://a.test:8080', 'http://a.test:80801', 'http://:8080'],
    ],
    ['https://*:443', ['https://a.test'], ['https://a.test:8443']],
    ['https://*.a.test', ['https://x.a.test'], ['https://a.test', 'https://x.b.test']],
    ['*', ['https://a.test', 'null'], []],
  ];
  for (const [pattern, permitted, denied] of table) {
    it(pattern, () => {
      const test = compileOrigins([pattern]);
      expect([...permitted, ...denied].filter(test)).to.deep.equal(permitted);
    });
  }
});
