import { expect } from 'chai';

import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainRequestHead } from '../../../../../src/engine/pipeline/exchange/message/heads.js';
import { cgiVariables } from '../../../../../src/engine/protocols/fastcgi/cgi-variables.js';
import type { FastCgi } from '../../../../../src/shared/ir/upstream.js';

function split(path: string, settings: FastCgi): readonly (string | undefined)[] {
  const head = new PlainRequestHead({
    method: 'GET',
    scheme: 'http',
    authority: 'a.test',
    hostname: 'a.test',
    path,
    fields: new FieldList(),
    contentLength: 0,
    protocol: '1.1',
  });
  const variables = cgiVariables(head, undefined, { ...settings, params: { FILE: '/www${SCRIPT_NAME}' } });
  return [variables.get('FILE'), variables.get('PATH_INFO')];
}

describe('cgiVariables', () => {
  for (const [path, file, pathInfo] of [
    ['/i.php/a/b?q=.php/', '/www/i.php', '/a/b'],
    ['/i.php', '/www/i.php', undefined],
    ['/i.php/', '/www/i.php', '/'],
    ['/a/i.php/b.php/c%20d', '/www/a/i.php', '/b.php/c d'],
    ['/i.phpx/a', '/www/i.phpx/a', undefined],
    ['/i.php%2Fa', '/www/i.php%2Fa', undefined],
    ['/a/', '/www/a/index.php', undefined],
  ] as const) {
    it(`splits ${path} into ${file} and ${pathInfo ?? 'no PATH_INFO'}`, () => {
      expect(split(path, { index: 'index.php', scriptSuffix: '.php' })).to.deep.equal([file, pathInfo]);
    });
  }

  it('does not split the path by default', () => {
    expect(split('/i.php/a', {})).to.deep.equal(['/www/i.php/a', undefined]);
  });
});
