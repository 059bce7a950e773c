import { expect } from 'chai';

import type { RequestRule, RuleInput, RuleOperation } from '../../../src/controls/request-rule/config.js';
import { RuleEvaluator } from '../../../src/controls/request-rule/step.js';
import { FakeExchange } from '../../support/engine/fake-exchange.js';

const NOTHING = { instructions: [] };

function ruleOf(rest: Partial<Omit<RequestRule, 'input'>> & { input?: Partial<RuleInput> }): RequestRule {
  return {
    key: 'rules/test',
    type: 'request-rule',
    operation: 'eq',
    operand: 1,
    before: [],
    cases: [],
    otherwise: NOTHING,
    ...rest,
    input: { source: 'path', name: '', type: 'string', isBase64: false, ...rest.input },
  };
}

const mark = (value: string) => ({ instructions: [['header', 'set', 'x-mark', value]] });

describe('RuleEvaluator', () => {
  /** What a rule with one case has marked. */
  function marked(
    input: Partial<RuleInput>,
    [operation, match, operand = 1]: readonly [RuleOperation, string, number?],
  ): boolean {
    const exchange = new FakeExchange({ headers: { authorization: 'Basic YWxpY2U6eA==', 'x-n': '05' } });
    exchange.request.authority = 'a.test:8080';
    exchange.request.path = '/shop/7?page=12&b=1';
    exchange.caller = { user: 'alice', identity: [] };
    const cases = [{ matches: ['nothing of the kind', match], ...mark('yes') }];
    new RuleEvaluator(ruleOf({ input, operation, operand, cases })).admit(exchange);
    return exchange.request.fields.get('x-mark') === 'yes';
  }

  const matching: readonly [Partial<RuleInput>, readonly [RuleOperation, string, number?]][] = [
    [{ source: 'url' }, ['eq', 'http://a.test:8080/shop/7?page=12&b=1']],
    [{ source: 'url_no_params' }, ['eq', 'http://a.test:8080/shop/7']],
    [{ source: 'scheme' }, ['eq', 'http']],
    [{ source: 'host' }, ['suffix', ':8080']],
    [{ source: 'hostname' }, ['eq', 'a.test']],
    [{ source: 'port' }, ['ge', '8080']],
    [{ source: 'path' }, ['contains', 'op/']],
    [{ source: 'params' }, ['prefix', 'page=']],
    [{ source: 'param', name: 'page' }, ['modulo', '2', 5]],
    [{ source: 'param', name: 'page' }, ['lt', '13']],
    [{ source: 'param', name: 'page' }, ['le', '12']],
    [{ source: 'param', name: 'page' }, ['gt', '11.5']],
    [{ source: 'param', name: 'page' }, ['sha1', '7b52009b64fd0a2a49e6d8a939753077792b0554']],
    [{ source: 'param', name: 'page' }, ['md5', 'C20AD4D76FE97759AA27A0C99BFF6710']],
    [{ source: 'param', name: 'b', type: 'bool' }, ['eq', 'true']],
    [{ source: 'header', name: 'X-N', type: 'num' }, ['eq', '5']],
    [{ source: 'path', part: { delimiter: '/', index: -1 } }, ['eq', '7']],
    [
      { source: 'header', name: 'Authorization', part: { delimiter: ' ', index: 1 }, isBase64: true },
      ['prefix', 'alice:'],
    ],
    [{ source: 'path' }, ['rmatch', '^/sh.p']],
    [{ source: 'user' }, ['eq', 'alice']],
  ];
  for (const [input, comparison] of matching)
    it(`${JSON.stringify(input)} ${comparison.join(' ')}`, () => {
      expect(marked(input, comparison)).to.equal(true);
    });

  it('finds no match in what is not there, or is no number', () => {
    expect(marked({ source: 'header', name: 'x-none' }, ['contains', ''])).to.equal(false);
    expect(marked({ source: 'path' }, ['lt', '5'])).to.equal(false);
    expect(marked({ source: 'path', type: 'num' }, ['eq', 'x'])).to.equal(false);
  });

  it('has the first case decide, and something else for the others', () => {
    const rule = ruleOf({
      input: { source: 'header', name: 'x-tenant' },
      before: [['header', 'replace', 'x-tenant', 'old', 'new']],
      cases: [
        { matches: ['new'], ...mark('first') },
        { matches: ['new', 'b'], ...mark('second') },
      ],
      otherwise: mark('none'),
    });
    const markOf = (tenant: string): string | undefined => {
      const exchange = new FakeExchange({ headers: { 'x-tenant': tenant } });
      new RuleEvaluator(rule).admit(exchange);
      return exchange.request.fields.get('x-mark');
    };
    expect(['old', 'b', 'c'].map(markOf)).to.deep.equal(['first', 'second', 'none']);
  });

  it('sends clients elsewhere, with what a pattern has caught', () => {
    const exchange = new FakeExchange();
    exchange.request.path = '/blog/2026/a%0d%0ab';
    const rule = ruleOf({
      input: { source: 'url' },
      operation: 'rmatch',
      cases: [
        {
          matches: ['/blog/([0-9]+)/(?P<title>.*)'],
          ...NOTHING,
          redirectUrl: 'https://blog.test/$1?t=${title}',
        },
      ],
    });
    new RuleEvaluator(rule).admit(exchange);
    expect(exchange.status).to.equal(302);
    expect(exchange.sent['location']).to.equal('https://blog.test/2026?t=a%0d%0ab');
  });

  for (const [source, variable] of [
    ['url', '$1'],
    ['params', '$1'],
    ['param', '$1'],
    ['params', '${path}'],
  ] as const)
    it(`encodes a raw byte of the query once in a redirect to ${variable} of ${source}`, () => {
      const exchange = new FakeExchange();
      exchange.request.path = exchange.originalPath = '/s?q=M\xc3\xbcn';
      const cases = [{ matches: ['(M.*)'], instructions: [], redirectUrl: `/ü/${variable}` }];
      new RuleEvaluator(ruleOf({ input: { source, name: 'q' }, operation: 'rmatch', cases })).admit(exchange);
      expect(exchange.sent['location']).to.equal(`/%C3%BC/${variable === '$1' ? '' : '/s?q='}M%C3%BCn`);
    });
});
