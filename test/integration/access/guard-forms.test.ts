import { expect } from 'chai';

import { STEPS } from '../../../src/controls/steps.js';
import { formsOf, GuardedGateway, GUARDS, ROWS } from '../../support/access/guard-forms.js';
import { describeOverProtocols } from '../../support/client-protocols.js';

/** Reads names as leniently as any backend does, and merges trailers into the headers. */
function read(lines: readonly string[], url: string): string {
  const pairs = lines.flatMap((name, index) => (index % 2 === 0 ? [[name, lines[index + 1] ?? '']] : []));
  const cookies = pairs.flatMap(([name, value = '']) =>
    name?.toLowerCase() === 'cookie' ? value.split('; ').map((pair) => pair.split('=')) : [],
  );
  return [...pairs, ...cookies, ...new URL(url, 'http://app').searchParams]
    .filter(([name = '']) => /^(?:(?:x|user)[^a-z\d]role|x\.other|x-last|content-digest)$/i.test(name))
    .map(([, value]) => value)
    .join();
}

describeOverProtocols('every guard with every form of a name', function (protocol) {
  this.timeout(60_000);
  const gateway = new GuardedGateway(protocol);
  let fetches = 0;
  gateway.service('app', (request, response) => {
    request.resume().on('end', () => {
      const { rawHeaders, rawTrailers, url = '' } = request;
      fetches++;
      if (url.startsWith('/vary')) response.setHeader('vary', 'X-Role');
      response.setHeader('cache-control', 'max-age=60').end(read([...rawHeaders, ...rawTrailers], url));
    });
  });
  before(() => gateway.start());
  after(() => gateway.stop());

  it('the table has a row for every control', () => {
    expect(Object.keys(GUARDS)).to.include.members(Object.keys(STEPS));
  });

  for (const version of protocol === 'TCP' ? (['1.0', '1.1', '2.0'] as const) : (['3.0'] as const))
    describe(`HTTP/${version}`, () => {
      it('passes every form to the backend of a route without a guard', async () => {
        const forms = Object.assign(
          {},
          ...ROWS.map((row) => Object.fromEntries(formsOf(row, version))),
        ) as never;
        const open = { name: 'open', kind: 'removes', forms } as const;
        expect(await gateway.bypassesOf(open, version)).to.deep.equal(Object.keys(forms));
      });

      for (const row of ROWS) {
        it(`${row.name} ${row.kind} every form`, async () => {
          expect(await gateway.bypassesOf(row, version)).to.deep.equal([]);
        });

        if (version === '1.0' || row.kind === 'counts') continue;
        it(`${row.name} passes other headers and trailers`, async () => {
          const { body } = await gateway.clientOf(
            row,
            version,
          )({
            headers: [['X.Other', 'dotted']],
            trailers: [
              ['X-Last', 'trailing'],
              ['Content-Digest', 'digest'],
            ],
          });
          expect(body).to.include('dotted').and.include('digest');
          expect(body.includes('trailing')).to.equal(row.isDynamic !== true);
        });

        if (row.kind !== 'caches') continue;
        it(`${row.name} still serves hits`, async () => {
          const send = gateway.clientOf(row, version);
          const before = fetches;
          await send({});
          await send({ headers: [['X_Other', 'any']] });
          expect(fetches - before).to.equal(1);
        });
      }
    });
});
