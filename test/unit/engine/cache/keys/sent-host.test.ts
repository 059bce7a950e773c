import { expect } from 'chai';

import { RequestRewriter } from '../../../../../src/controls/request-rewriter/step.js';
import { CacheKeys } from '../../../../../src/engine/cache/keys/cache-keys.js';
import { tenantOf } from '../../../../../src/engine/cache/sharing/tenants.js';
import type { Exchange } from '../../../../../src/engine/pipeline/exchange/exchange.js';
import { compileUrlRewrite } from '../../../../../src/engine/pipeline/filters/compile-filters.js';
import { HeaderOperations } from '../../../../../src/engine/pipeline/filters/header-operations.js';
import {
  noteUrlDerivedHost,
  setProxyHeaders,
} from '../../../../../src/engine/scripting/snippets/header-edits.js';
import { SnippetRun } from '../../../../../src/engine/scripting/snippets/snippet-state.js';
import type { Template } from '../../../../../src/shared/ir/snippet.js';
import { CACHING_POLICY } from '../../../../support/engine/cache-harness.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';

type Step = (exchange: Exchange, tenant: string) => unknown;

const rewriterOf = (...instruction: string[]): RequestRewriter =>
  new RequestRewriter({ instructions: [instruction] });

function snippet(value: Template, variable = 'tenant'): Step {
  return (exchange, tenant) => {
    const state = SnippetRun.of(exchange).stateOf('snippet/shop/a');
    state.set(variable, tenant);
    setProxyHeaders(exchange.request, [{ name: 'host', value }], state);
    noteUrlDerivedHost([{ name: 'host', value }], state);
  };
}

/** A request rule calls `rewrite` for the case that matches. */
const ruleCase: Step = (exchange, tenant) => {
  rewriterOf('host', 'set', tenant).edit(exchange);
};

const CONSTANT: Readonly<Record<string, Step>> = {
  'a URLRewrite filter': (exchange) =>
    compileUrlRewrite({ type: 'rewrite', hostname: 'app.test' }).run(exchange),
  'a header operation': (exchange) =>
    new HeaderOperations([{ operation: 'set', name: 'Host', value: 'app.test' }])
      .asRequestStep()
      .run(exchange),
  'a rewriter': (exchange) => rewriterOf('host', 'replace', 'test', 'example').admit(exchange),
  'a snippet': snippet(['app.test']),
  'a snippet with $host': snippet(['www.', { variable: 'host' }]),
};

const VARYING: Readonly<Record<string, Step>> = {
  'a request rule': ruleCase,
  'a request rule and a rewriter': (exchange, tenant) => {
    ruleCase(exchange, tenant);
    rewriterOf('port', 'set', '81').admit(exchange);
  },
  'a request rule and $host': (exchange, tenant) => {
    ruleCase(exchange, tenant);
    snippet([{ variable: 'host' }])(exchange, tenant);
  },
  "a snippet's variable": snippet([{ variable: 'tenant' }]),
  'an overwritten $namespace': snippet([{ variable: 'namespace' }], 'namespace'),
};

/** The keys of the object cache and of the time-series cache. */
function keysAfter(step: Step | undefined, tenant = 'one'): readonly (string | undefined)[] {
  const exchange: Exchange = new FakeExchange({ authority: 'a.test' });
  step?.(exchange, tenant);
  expect(exchange.request.authority === 'a.test').to.equal(step === undefined);
  return [new CacheKeys('', CACHING_POLICY).of(exchange).text, tenantOf(exchange, CACHING_POLICY, '')?.key];
}

describe('the Host that the backend receives', () => {
  for (const [name, step] of Object.entries(CONSTANT)) {
    it(`leaves stored keys unchanged after ${name}`, () => {
      expect(keysAfter(step)).to.deep.equal(keysAfter(undefined));
    });
  }

  for (const [name, step] of Object.entries(VARYING)) {
    it(`is in both keys after ${name}`, () => {
      const keys = [keysAfter(step, 'one'), keysAfter(step, 'two'), keysAfter(undefined)];
      expect(new Set(keys.flat()).size).to.equal(6);
      expect(keysAfter(step, 'one')).to.deep.equal(keys[0]);
    });
  }
});
