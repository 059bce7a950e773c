import { readFileSync } from 'node:fs';
import { expect } from 'chai';
import type { IngressLab } from '../../support/ingress/ingress-lab.js';
import { observeSnippets, startSnippetLab } from '../../support/ingress/snippets/observe-snippets.js';
import { SNIPPET_CASES } from '../../support/ingress/snippets/snippet-cases.js';

/** `UPDATE_GOLDEN=1 make test-nginx` writes it. */
const RECORD = new URL('../../support/ingress/snippets/nginx-responses.json', import.meta.url);

describe('snippets', function () {
  this.timeout(60_000);
  let lab: IngressLab;
  before(async () => {
    lab = await startSnippetLab();
  });
  after(() => lab.stop());

  it('give the responses that were recorded from nginx, also after migrate', async () => {
    const recorded: unknown = JSON.parse(readFileSync(RECORD, 'utf8'));
    expect(await observeSnippets(lab.ports.http)).to.deep.equal(recorded);
    expect(await observeSnippets(lab.migratedPorts.http)).to.deep.equal(recorded);
    expect(Object.keys(SNIPPET_CASES).flatMap((name) => lab.problemsOf(name))).to.deep.equal([]);
  });
});
