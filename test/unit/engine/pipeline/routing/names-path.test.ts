import { expect } from 'chai';

import { namesPath } from '../../../../../src/engine/pipeline/routing/names-path.js';
import { compilePattern } from '../../../../../src/engine/pipeline/routing/pattern.js';

const UUID = '3fa85f64-5717-4562-b3fc-2c963f66afa6';

/** The protected prefix or `~expression`, the open expression, and a request. */
type Case = readonly [string, string, string];

const NAMED: readonly Case[] = [
  ['', '/.*\\.php', '/x.php'],
  ['/api/v1', '/api/v[0-9]+/login', '/api/v1/login'],
  ['/api/v1', '/api/v\\d{1,2}/[^/-]+', '/api/v1/login'],
  ['/api/1.0', '/api/(1\\.0|2\\.0)/login', '/api/1.0/login'],
  ['/en', '/(en|de)/login', '/en/login'],
  ['/_', '/(_|-)/login', '/_/login'],
  ['/+', '/(\\+|x)/login', '/+/login'],
  ['/faq', '/(faq|fax)/x', '/faq/x'],
  ['/iraq', '/(iran|iraq|irax)/x', '/iraq/x'],
  ['/admin', '/[Aa]dmin/login', '/admin/login'],
  ['/admin', '/(?i)(admin|x)/login', '/ADMIN/login'],
  ['/admin', '/(admin|shop)/login|/.*\\.php', '/admin/login'],
  ['/%E7%AE%A1', '/(%E7%AE%A1|b)/x', '/%E7%AE%A1/x'],
  ['~/(admin|staff)/.*', '/(admin|staff)/public/.*', '/admin/public/admin'],
  ['~/[a-z]{2}/admin/.*', '/[a-z]{2}/admin/login/?', '/en/admin/login'],
  ['~/api/v[0-9]+/.*', '/api/v[0-9]+/login', '/api/v1/login'],
  ['~/.*\\.php', '/public/assets/.*', '/public/assets/x.php'],
];

const UNNAMED: readonly Case[] = [
  ['/admin', '/.*\\.php', '/admin/x.php'],
  ['/admin', '/[^/]+/x\\.php', '/admin/x.php'],
  ['/admin', '(?s)/.*\\.php', '/admin/x.php'],
  ['/admin', '/[\\s\\S]*\\.php', '/admin/x.php'],
  ['/admin', '/\\D+\\.php', '/admin/x.php'],
  ['/admin', '/\\p{Ll}+/x\\.php', '/admin/x.php'],
  ['/admin', '/(admin|shop)/login|/.*\\.php', '/admin/x.php'],
  ['/_', '/.*\\.js', '/_/a.js'],
  ['/-', '/.+', '/-/reload'],
  ['/-', '/[^/]+/reload', '/-/reload'],
  ['/api/_', '/api/\\w+/.*', '/api/_/x'],
  ['~/_/.*', '/.*\\.js', '/_/a.js'],
  ['/wp-login.php', '/.*\\.php', '/wp-login.php'],
  ['/reports/2024.pdf', '/reports/.*\\.pdf', '/reports/2024.pdf'],
  ['/internal/api', '/.*/api/.*', '/internal/api/users'],
  ['/acme/reports', '/[^/]+/reports/.*\\.pdf', '/acme/reports/a.pdf'],
  [`/t/${UUID}`, '/t/[0-9a-f-]+/.*\\.pdf', `/t/${UUID}/a.pdf`],
  ['/t/cafe', '/t/[0-9a-f]+/.*', '/t/cafe/x'],
  ['/t/12345', '/t/[0-9]+/login', '/t/12345/login'],
  ['~/admin.*', '/.*\\.(php|phtml)', '/administrator/x.php'],
  ['~/(admin|staff)/.*', '/.*\\.(php|phtml|phar)', '/admin/u.php'],
  ['~/(admin|staff)/.*', '/.*\\.(php|phtml|phar)', '/STAFF/u.php'],
  ['~/[a-z]{2}/admin/.*', '/.*\\.(php|phtml|phar)', '/en/admin/u.php'],
  ['~/api/v[0-9]+/admin/.*', '/api/v[0-9]+/.*\\.(json|xml|csv)', '/api/v1/admin/u.json'],
];

describe('namesPath', () => {
  for (const row of [...NAMED, ...UNNAMED]) {
    const [guarded, value, path] = row;
    const isNamed = NAMED.includes(row);
    it(`${value} ${isNamed ? 'names' : 'does not name'} ${guarded || '/'} in ${path}`, () => {
      const type = guarded.startsWith('~') ? 'regex' : 'prefix';
      expect(compilePattern(value).test(path)).to.equal(true);
      expect(namesPath({ type: 'regex', value }, { type, value: guarded.replace('~', '') }, path)).to.equal(
        isNamed,
      );
    });
  }
});
