import { readFileSync } from 'node:fs';
import { expect } from 'chai';
import type { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import { observeSnippets, startSnippetFixture } from '../../support/ingress/snippets/observe-snippets.js';
import { SNIPPET_CASES } from '../../support/ingress/snippets/snippet-cases.js';

/** `UPDATE_GOLDEN=1 make test-nginx` writes it. */
const RECORD = new URL('../../support/ingress/snippets/nginx-responses.json', import.meta.url);

describe('snippets', function () {
  this.timeout(60_000);
  let fixture: IngressFixture;
  before(async () => {
    fixture = await startSnippetFixture();
  });
  after(() => fixture.stop());

  it('give the responses that were recorded from nginx, also after migrate', async () => {
    const recorded: unknown = JSON.parse(readFileSync(RECORD, 'utf8'));
    expect(await observeSnippets(fixture.ports.http)).to.deep.equal(recorded);
    expect(await observeSnippets(fixture.migratedPorts.http)).to.deep.equal(recorded);
    expect(Object.keys(SNIPPET_CASES).flatMap((name) => fixture.problemsOf(name))).to.deep.equal([]);
  });
});
