import { expect } from 'chai';
import fc from 'fast-check';

import type { JsonObject } from '../../../../../src/control-plane/kube/client/json.js';
import { createTranslator } from '../../../../../src/control-plane/translation/translate.js';
import { clusterFrom, objectFrom } from '../../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../../support/translation/fake-libraries.js';
import {
  gatewayManifest,
  HTTP_LISTENER,
  OUR_CLASS,
  routeManifest,
  serverIn,
} from '../../../../support/translation/manifests.js';
import { testInput, testSettings } from '../../../../support/translation/settings.js';

/** Oldest first. The Gateway is in `infra`. */
const ROUTES = ['blog/a', 'shop/b', 'infra/c', 'blog/d', 'shop/e', 'infra/f'];
/** The Gateway may have a listener for the first. */
const HOSTNAMES = ['api.other', 'a.x.test', 'b.test', '*.x.test', '*.test'];
const HOSTS = ['api.other', 'a.x.test', 'b.test', 'c.x.test', 'c.test'];

interface Route {
  readonly hostnames: readonly string[];
  readonly isDetached?: boolean;
}
type Routes = Readonly<Record<string, Route>>;

const namespaceOf = (id: string): string => id.split('/')[0]!;
const covers = (outer: string, inner: string): boolean =>
  outer === inner || (outer.startsWith('*') && inner.endsWith(outer.slice(1)));

/** The manual's rule, as a queue of `namespace hostname`. */
class Model {
  queue: readonly string[] = [];

  /** Returns the namespace that serves each host. */
  step(routes: Routes): readonly string[] {
    const usesOf = (ids: readonly string[]) =>
      ids.flatMap((id) => routes[id]?.hostnames.map((hostname) => `${namespaceOf(id)} ${hostname}`) ?? []);
    const [named, wanted] = [usesOf(ROUTES), usesOf(ROUTES.filter((id) => !routes[id]?.isDetached))];
    const blocks = (first: string, later: string): boolean => {
      const [[a, outer], [b, inner]] = [first.split(' '), later.split(' ')];
      return a !== b && covers(outer!, inner!);
    };
    const order = [...new Set([...this.queue, ...wanted])];
    const granted: string[] = [];
    for (const use of order)
      if (wanted.includes(use) && !granted.some((first) => blocks(first, use))) granted.push(use);
    this.queue = order.filter((use, index) => {
      if (granted.includes(use) || !this.queue.includes(use)) return granted.includes(use);
      const isTaken = order.slice(index).some((later) => granted.includes(later) && blocks(use, later));
      return wanted.includes(use) || (named.includes(use) && !isTaken);
    });
    const uses = granted.map((use) => use.split(' '));
    return HOSTS.map((host) => {
      const hostname = HOSTNAMES.find((one) => covers(one, host) && uses.some(([, name]) => name === one));
      return uses.find(([, name]) => name === hostname)?.[0] ?? 'none';
    });
  }
}

class Installation {
  record = '';
  readonly #translate = createTranslator(testSettings(), fakeLibraries());

  /** Returns the namespace that serves each host, which writing the record must not change. */
  step(routes: Routes, hasListener = false): readonly string[] {
    const named = { ...HTTP_LISTENER, name: 'api', hostname: HOSTNAMES[0] };
    const at = (day: number) => ({ creationTimestamp: `2025-01-0${day}T00:00:00Z` });
    const objects: readonly JsonObject[] = [
      OUR_CLASS,
      gatewayManifest('infra/edge', { listeners: [HTTP_LISTENER, ...(hasListener ? [named] : [])] }, at(1)),
      ...Object.entries(routes)
        .filter(([, { hostnames }]) => hostnames.length > 0)
        .map(([id, { hostnames, isDetached }]) =>
          routeManifest(id, '', [isDetached ? 'infra/none' : 'infra/edge'], {
            hostnames,
            rules: [{}],
            metadata: at(2 + ROUTES.indexOf(id)),
          }),
        ),
    ];
    const cluster = clusterFrom(objects.map((one) => objectFrom(one, 'tolerant')));
    const pass = (translate = this.#translate) => {
      const { configuration, planHostRecord } = translate(testInput(cluster, { hostRecord: this.record }));
      const servers = HOSTS.map((host) => namespaceOf(serverIn(configuration, `http://${host}/`)));
      return { servers, record: planHostRecord!() };
    };
    const first = pass();
    this.record = first.record;
    expect(pass(createTranslator(testSettings(), fakeLibraries())), 'a new replica').to.deep.equal(first);
    return first.servers;
  }
}

/** The lines that release 0.5.0 reads, and keeps when it leads. */
function releasedLines(record: string): string {
  return (record.match(/^\d{1,15} \S+ \S+ \S+\n/gm) ?? []).join('');
}

describe('the ranks in the record of hostnames', () => {
  const route = (...hostnames: readonly string[]): Route => ({ hostnames });

  it('invariant 16: follow a queue of first uses through any history', () => {
    const anyRoute = fc.record({
      hostnames: fc.subarray(HOSTNAMES, { maxLength: 2 }),
      isDetached: fc.constantFrom(false, false, false, true),
    });
    const step = fc.record({
      edits: fc.dictionary(fc.constantFrom(...ROUTES), anyRoute, { minKeys: 1, maxKeys: 4 }),
      hasListener: fc.boolean(),
      wasRolledBack: fc.boolean(),
    });
    fc.assert(
      fc.property(fc.array(step, { minLength: 4, maxLength: 8 }), (steps) => {
        const [model, installation] = [new Model(), new Installation()];
        let routes: Routes = {};
        for (const [index, { edits, hasListener, wasRolledBack }] of steps.entries()) {
          routes = { ...routes, ...edits };
          const expected = model.step(routes);
          expect(installation.step(routes, hasListener)).to.deep.equal(expected);
          // Release 0.5.0 gives the rank of a listener to the routes of its namespace.
          const inherits = ['infra/c', 'infra/f'].some((id) => routes[id]?.hostnames.includes('api.other'));
          if (!wasRolledBack || inherits) continue;
          const lines = releasedLines(installation.record);
          // It also gives one rank to all that it finds at its start.
          installation.record = index === 0 ? lines.replaceAll(/^\d+/gm, '1') : lines;
          expect(installation.step(routes, hasListener), 'after 0.5.0 has led').to.deep.equal(expected);
        }
      }),
      { numRuns: Number(process.env['STRESS_SEQUENCES'] ?? 40) },
    );
  });

  for (const record of ['', '1 blog *.test 80\n1 blog api.other 80\n1 shop b.test 80\n'])
    it(`keep the order of hostnames that ${record ? 'release 0.5.0 recorded' : 'appear'} together`, () => {
      const installation = Object.assign(new Installation(), { record });
      const routes = { 'blog/a': route('api.other'), 'shop/b': route('b.test'), 'blog/d': route('*.test') };
      installation.step(routes);
      expect(installation.record).to.equal(
        'version 2\n1 blog api.other 80\n2 shop b.test 80\n3 blog *.test 80\n',
      );
      expect(installation.step({ ...routes, 'blog/a': route('*.test') })[2]).to.equal('shop');
    });

  for (const record of ['', '1 infra api.other 80\n2 shop api.other 80\n'])
    it(`give a route no precedence from a listener of its namespace${record && ' that 0.5.0 recorded'}`, () => {
      const installation = Object.assign(new Installation(), { record });
      const [shop, infra] = [{ 'shop/e': route('api.other') }, { 'infra/c': route('api.other') }];
      installation.step(shop, true);
      expect(installation.step({ ...shop, ...infra }, true)[0]).to.equal('shop');
      expect(releasedLines(installation.record)).to.equal('1 infra api.other 80\n2 shop api.other 80\n');
      expect(installation.step(infra, true)[0]).to.equal('infra');
      expect(installation.record).to.equal(
        'version 2\nlistener 1 infra api.other 80\n1 infra api.other 80\nroute 3 infra api.other 80\n',
      );
    });

  it('end for a detached wildcard once another namespace serves a hostname below it', () => {
    const installation = new Installation();
    const [blog, shop] = [route('*.test'), route('b.test')];
    installation.step({ 'blog/a': blog });
    installation.step({ 'blog/a': { ...blog, isDetached: true }, 'shop/b': shop });
    expect(installation.step({ 'blog/a': blog, 'shop/b': shop })[2]).to.equal('shop');
  });
});
