import { expect } from 'chai';

import { readPurge } from '../../../../../src/engine/cache/admin/purge-forms.js';
import { asHeaderText, normalTarget } from '../../../../../src/engine/cache/keys/normal-uri.js';
import { matchesPattern } from '../../../../../src/engine/cache/stores/purge-pattern.js';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';

function read(headers: Record<string, string>, method = 'BAN', hasBody = false) {
  const fields = new FieldList(Object.entries(headers).flat().map(asHeaderText));
  return readPurge({ method, uri: 'http://a.test/', target: '/', fields, hasBody }, ['x-magento-tags']);
}

describe('readPurge', () => {
  for (const [name, value] of Object.entries({
    'x-purge-key': 'secret',
    'x-ban-key': 'secret',
    'x-acquia-purge': 'site',
    'x-varnish-purge': 'yes',
    'x-url': '/',
    'x-purge-url': 'http://a.test/',
  }))
    it(`purges the URL despite ${name}: ${value}, which selects nothing else`, () => {
      expect(read({ [name]: value }, 'PURGE')).to.deep.include({ urls: ['http://a.test/'] });
    });

  it("does not take Acquia's purge of a whole site for one of a path", () => {
    const fields = new FieldList(['x-acquia-purge', 'shop']);
    expect(
      readPurge({ method: 'BAN', uri: 'http://a.test/site', target: '/site', fields, hasBody: false }, []),
    ).to.include('not supported');
  });

  for (const [header, value, tags] of [
    ['x-magento-tags-pattern', '((^|,)cms_b_18+(,|$))|((^|,)cat_p_1(,|$))', ['cms_b_18+', 'cat_p_1']],
    ['xkey-purge', 'App\\Entity\\Post p2', ['App\\Entity\\Post', 'p2']],
    ['x-cache-tags', '(^|,)(App\\\\blog\\\\Post|p2)(,|$)', ['App\\blog\\Post', 'p2']],
  ] as const)
    it(`reads the punctuation in ${value} as text`, () => {
      expect(read({ [header]: value })).to.deep.include({ tags });
    });

  for (const [written, path] of [
    ['^/%d0%b1%d0%bb/.*', '/%d0%b1%d0%bb/a'],
    ['^/бл/', '/%d0%b1%d0%bb/a'],
    ['^/б+$', '/бб'],
    ['^/бл?$', '/б'],
    ['^/%d[01]%b1', '/б'],
    ['^/%7Eann', '/~ann'],
    ['^/a%2eb', '/a.b'],
    ['^/a b\\{c{2}\\}$', '/a%20b{cc}'],
    ["^/it's\\?q=it's", "/it's?q=it's"],
    ['^/(?P<name>é)[^ "]', '/%c3%a9a'],
    ["^/\\Qit's\\E$", "/it's"],
    ['^/\\Qб (a.b)[\\E$', '/б%20(a.b)%5B'],
    ['^/.*(?<=c)d$', '/cd'],
    ['^/c(?<!x)d$', '/cd'],
    ['^/q\\?f\\[0\\]=a', '/q?f%5B0%5D=a'],
    ['^/q\\?f%5b0%5D=a', '/q?f[0]=a'],
    ['^/my[ _]+page', '/my%20_page'],
    ['^/my\\spage', '/my%20page'],
    ['^/my\\x20page', '/my%20page'],
    ['^/{a}', '/{a}'],
    ['^/c\\p{L}[\\x00-\\xff][^%]$', '/cdef'],
    ['^/новости/как-настроить-кеширование-сайта/$', '/новости/как-настроить-кеширование-сайта/'],
    [`^/${"l'".repeat(20)}${'a'.repeat(140)}`, `/${"l'".repeat(20)}${'a'.repeat(140)}`],
  ] as const)
    it(`finds ${path} with the pattern ${written}`, () => {
      const request = read({ 'x-url': written });
      if (typeof request === 'string') expect.fail(request);
      const isFound = (target: string): boolean =>
        matchesPattern(request.pattern!, `http://a.test${normalTarget(asHeaderText(target))}`);
      expect([isFound(path), isFound('/axb')]).to.deep.equal([true, false]);
    });

  for (const [headers, tags] of [
    [{ 'x-magento-tags-pattern': '((^|,)a_1(,|$))|((^|,)b(,|$))' }, ['a_1', 'b']],
    [{ 'x-cache-tags': '(?:a\\+b|c\\(1\\))(,.+)?$' }, ['a+b', 'c(1)']],
    [
      { 'cache-tags': 'a+b/c= item[1] config:system.site a\\*' },
      ['a+b/c=', 'item[1]', 'config:system.site', 'a*'],
    ],
    [{ 'x-cache-tags': 'a', 'x-url': '.*' }, ['a']],
    [{ 'xkey-purge': 'a', 'x-purge-method': 'tags' }, ['a']],
  ] as const)
    it(`reads the tags of ${JSON.stringify(headers)}`, () => {
      expect(read(headers)).to.deep.include({ tags });
    });

  for (const headers of [
    { 'x-magento-tags-pattern': '((^|,)cat_p_[0-9]+(,|$))' },
    { 'x-magento-tags-pattern': 'cat_p_\\d+' },
    { 'x-magento-tags-pattern': 'cats?' },
    { 'x-magento-tags-pattern': '(^|,)cat_p_(1|2)(,|$)' },
    { 'cache-tags': 'node:*' },
    { 'cache-tags': 'a', 'x-purge-all': '1' },
    { 'cache-tags': 'a', 'x-my-cache-tags': 'b' },
    { 'cache-tags': 'a', 'x-purge-method': 'bogus' },
    { 'x-url': 'http://a.test/m' },
    { 'x-url': '^/[а-я]' },
    { 'x-url': '(?i)^/БЛОГ' },
    { 'x-url': '^/\\x{431}' },
    { 'x-url': '^/[a\\xe9]' },
    { 'x-url': '^/\\p{Cyrillic}' },
    { 'x-url': `^/${'б'.repeat(70)}` },
    { 'x-url': `^/${'a'.repeat(210)}` },
    { 'x-url': '^/m', 'cache-tags': 'a' },
    { 'x-url': '^/m', 'x-ban-url': '^/n' },
  ] as Record<string, string>[])
    it(`refuses ${JSON.stringify(headers)}`, () => {
      expect(read(headers)).to.be.a('string');
    });

  it('refuses a body', () => {
    expect(read({}, 'PURGE', true)).to.contain('body');
  });

  it('does not ignore a header that names another host', () => {
    expect(read({ 'x-ban-host': 'b.test', 'x-ban-url': '^/m' })).to.include({
      everything: true,
      pattern: '^/m',
    });
    expect(read({ 'x-purge-host': 'b.test' }, 'PURGE')).to.contain('x-purge-host');
    expect(read({ 'x-vc-purge-host': 'A.test' }, 'PURGE')).to.deep.include({ urls: ['http://a.test/'] });
  });
});
