import { expect } from 'chai';
import * as fc from 'fast-check';

import {
  clusterOf,
  type ClusterSnapshot,
  type ObjectMaps,
} from '../../../../src/control-plane/apis/cluster-snapshot.js';
import {
  joinDocuments,
  unreadableFile,
  type FileReading,
} from '../../../../src/control-plane/files/file-reading.js';
import { foldAllFiles, foldFiles, NO_FILES } from '../../../../src/control-plane/files/fold-files.js';
import type { FilesState } from '../../../../src/control-plane/files/files-state.js';
import { readDocument } from '../../../../src/control-plane/files/read-document.js';
import { splitDocuments } from '../../../../src/control-plane/files/split-documents.js';

const T0 = '2026-01-01T00:00:00Z';

function reading(file: string, text: string): FileReading {
  return joinDocuments(
    file,
    splitDocuments(text).map(({ text: part, firstLine }) => ({ firstLine, reading: readDocument(part) })),
  );
}

function fold(before: FilesState, files: Readonly<Record<string, string>>, now = T0): FilesState {
  return foldFiles(
    before,
    new Map(Object.entries(files).map(([file, text]) => [file, reading(file, text)])),
    now,
  );
}

const route = (name: string, port: number | string = 80): string =>
  `apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\nmetadata: {name: ${name}}\nspec: {rules: [{backendRefs: [{name: s, port: ${String(port)}}]}]}\n`;

const httpRoute = (state: FilesState, name: string) => state.cluster.HTTPRoute.get(`default/${name}`);

describe('foldFiles', () => {
  const first = fold(NO_FILES, { 'a.yaml': `${route('a')}---\n${route('b')}`, 'b.yaml': route('c') }, T0);

  it('reuses the objects and maps that did not change', () => {
    const next = fold(first, { 'a.yaml': `${route('a')}---\n${route('b', 81)}`, 'b.yaml': route('c') });
    expect(httpRoute(next, 'a')).to.equal(httpRoute(first, 'a'));
    expect(httpRoute(next, 'b')).to.not.equal(httpRoute(first, 'b'));
    expect(next.cluster.Namespace).to.equal(first.cluster.Namespace);
    expect(next.cluster.Gateway).to.equal(first.cluster.Gateway);
    expect(next.cluster.HTTPRoute).to.not.equal(first.cluster.HTTPRoute);
    const same = fold(next, { 'a.yaml': `${route('a')}---\n${route('b', 81)}`, 'b.yaml': route('c') });
    expect(same.cluster.HTTPRoute).to.equal(next.cluster.HTTPRoute);
  });

  it('reuses an object whose document moves within its file or to another file', () => {
    const next = fold(first, { 'a.yaml': route('b'), 'z.yaml': `# moved\n${route('a')}---\n${route('c')}` });
    for (const name of ['a', 'b', 'c']) expect(httpRoute(next, name)).to.equal(httpRoute(first, name));
    expect(next.cluster.HTTPRoute).to.equal(first.cluster.HTTPRoute);
  });

  it('increments the generation only if the spec changes, and keeps the uid and creation time', () => {
    const changed = fold(first, { 'a.yaml': route('a', 81) });
    const labelled = fold(changed, {
      'a.yaml': route('a', 81).replace('{name: a}', '{name: a, labels: {x: z}}'),
    });
    const before = httpRoute(first, 'a')?.metadata;
    expect(httpRoute(changed, 'a')?.metadata).to.deep.equal({ ...before, generation: 2 });
    expect(httpRoute(labelled, 'a')?.metadata).to.deep.equal({
      ...before,
      generation: 2,
      labels: { x: 'z' },
    });
  });

  it('drops a creationTimestamp that was removed from the file', () => {
    const dated = fold(NO_FILES, { 'a.yaml': route('a, creationTimestamp: "2020-01-01T00:00:00Z"') });
    expect(httpRoute(fold(dated, { 'a.yaml': route('a') }), 'a')).to.deep.equal(httpRoute(first, 'a'));
  });

  for (const [what, text] of [
    [
      'a kind that was renamed',
      'apiVersion: gateway.networking.x-k8s.io/v1alpha1\nkind: XListenerSet\nmetadata: {name: x}',
    ],
    [
      'an unsupported API version',
      'apiVersion: gateway.networking.k8s.io/v1alpha2\nkind: GRPCRoute\nmetadata: {name: x}',
    ],
    ['a document without a kind', 'metadata: {name: x}'],
    ['a document that is not a Kubernetes object', 'a: b'],
  ] as const)
    it(`removes a deleted route although its file contains ${what}`, () => {
      const before = fold(NO_FILES, { 'a.yaml': `${text}\n---\n${route('a')}---\n${route('b')}` }, T0);
      const next = fold(before, { 'a.yaml': `${text}\n---\n${route('a')}` });
      expect([...next.cluster.HTTPRoute.keys()]).to.deep.equal(['default/a']);
    });

  it('keeps a route whose kind becomes missing or misspelled', () => {
    for (const kind of ['', 'kind: HTTPRuote\n'])
      expect(
        httpRoute(fold(first, { 'b.yaml': route('c').replace('kind: HTTPRoute\n', kind) }), 'c'),
      ).to.equal(httpRoute(first, 'c'));
  });

  it('invariant 6: closes what a faulty policy would guard, unless it has an earlier valid version', () => {
    const policy = (networks: string, target = 'a'): string => `
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: {name: office}
spec: {targetRefs: [{kind: HTTPRoute, name: ${target}}], ipACL: {allow: ${networks}}}
`;
    const specOf = (state: FilesState) => state.cluster.TricksterTrafficPolicy.get('default/office')?.spec;
    const faulty = fold(first, { 'p.yaml': policy('10.0.0.0/8') });
    expect(specOf(faulty)).to.have.keys('targetRefs');
    expect([...faulty.cluster.TricksterTrafficPolicy.values()][0]).to.have.property('invalidField');
    const stillFaulty = fold(faulty, { 'p.yaml': policy('[10.0.0.0/99]', 'b') });
    expect(specOf(stillFaulty)?.targetRefs?.[0]?.name).to.equal('b');
    const good = fold(stillFaulty, { 'p.yaml': policy('[10.0.0.0/8]') });
    expect(specOf(good)?.ipACL?.allow).to.deep.equal(['10.0.0.0/8']);
    expect(specOf(fold(good, { 'p.yaml': policy('{}') }))).to.equal(specOf(good));
    expect(specOf(fold(good, {}))).to.equal(undefined);
  });

  it('keeps the last valid version of an invalid object, and updates the other objects', () => {
    const next = fold(first, {
      'a.yaml': `${route('a', 'http')}---\n${route('b', 81)}`,
      'b.yaml': route('c'),
    });
    expect(httpRoute(next, 'a')).to.equal(httpRoute(first, 'a'));
    expect(httpRoute(next, 'b')?.spec.rules[0]?.backendRefs?.[0]?.port).to.equal(81);
    expect(next.problems).to.have.length(1);
    const healed = fold(next, { 'a.yaml': `${route('a', 82)}---\n${route('b', 81)}`, 'b.yaml': route('c') });
    expect(httpRoute(healed, 'a')?.metadata.generation).to.equal(2);
    expect(healed.problems).to.deep.equal([]);
  });

  it('keeps the objects of a file with a syntax error, but not those of a deleted file', () => {
    const next = fold(first, { 'a.yaml': `${route('a')}---\nkind: [\n` });
    expect([...next.cluster.HTTPRoute.keys()]).to.have.members(['default/a', 'default/b']);
    expect(next.problems.map(({ line }) => line)).to.deep.equal([7]);
  });

  it('keeps the objects of a file that cannot be read', () => {
    const files = new Map([['b.yaml', unreadableFile('b.yaml', 'cannot be read: EACCES')]]);
    const next = foldFiles(first, files, T0);
    expect([...next.cluster.HTTPRoute.keys()]).to.deep.equal(['default/c']);
    expect(next.problems).to.deep.equal([
      { severity: 'error', file: 'b.yaml', path: '', message: 'cannot be read: EACCES' },
    ]);
  });

  it('uses the first of two definitions of an object, in the order of file names', () => {
    const next = fold(NO_FILES, { 'b.yaml': route('a', 2), 'a.yaml': route('a', 1) });
    expect(httpRoute(next, 'a')?.spec.rules[0]?.backendRefs?.[0]?.port).to.equal(1);
    expect(next.problems.map(({ file, message }) => [file, message])).to.deep.equal([
      ['b.yaml', 'is defined twice: the definition at a.yaml:1 applies; remove one of them'],
    ]);
  });

  it('prefers the definition in an existing file to that in a file that seems to be deleted', () => {
    const files = new Map([
      ['a.yaml', { ...reading('a.yaml', `${route('a', 1)}---\n${route('b', 1)}`), leaving: true }],
      ['b.yaml', reading('b.yaml', route('a', 2))],
    ]);
    const next = foldFiles(NO_FILES, files, T0);
    expect(httpRoute(next, 'a')?.spec.rules[0]?.backendRefs?.[0]?.port).to.equal(2);
    expect(httpRoute(next, 'b')?.spec.rules[0]?.backendRefs?.[0]?.port).to.equal(1);
    expect(next.problems).to.deep.equal([]);
  });

  it('removes an implied namespace with its last object', () => {
    expect([...first.cluster.Namespace.keys()]).to.deep.equal(['default']);
    expect(fold(first, {}).cluster.Namespace.size).to.equal(0);
  });

  it('updates the EndpointSlice when the endpoint annotation of a Service changes', () => {
    const service = (port: number): string =>
      `apiVersion: v1\nkind: Service\nmetadata: {name: s, annotations: {trickstercache.org/endpoint: "127.0.0.1:${String(port)}"}}\nspec: {ports: [{port: 80}]}\n`;
    const one = fold(NO_FILES, { 'a.yaml': service(1) });
    const same = fold(one, { 'a.yaml': service(1), 'b.yaml': route('a') });
    const two = fold(same, { 'a.yaml': service(2), 'b.yaml': route('a') });
    expect(same.cluster.EndpointSlice).to.equal(one.cluster.EndpointSlice);
    const slice = two.cluster.EndpointSlice.get('default/s-annotation-0');
    expect(slice?.ports[0]?.port).to.equal(2);
    expect(slice?.metadata.generation).to.equal(2);
  });

  describe('an incremental update', () => {
    const service = (name: string, endpoint: string): string =>
      `apiVersion: v1\nkind: Service\nmetadata: {name: ${name}, annotations: {trickstercache.org/endpoint: "${endpoint}"}}\nspec: {ports: [{port: 80}]}\n`;
    const slice =
      'apiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\nmetadata: {name: s-annotation-0}\naddressType: IPv4\nendpoints: []\n';
    const elsewhere = route('a').replace('{name: a}', '{name: a, namespace: other}');
    const documents = fc.constantFrom(
      route('a'),
      route('a', 81),
      route('b'),
      route('b', 'http'),
      elsewhere,
      service('s', '127.0.0.1:1'),
      service('s', '127.0.0.1:1,127.0.0.1:2'),
      service('t', '127.0.0.1:1'),
      service('t', 'nowhere'),
      service('s', '127.0.0.1:1').replace(/, annotations: .*}}/, '}'),
      slice,
      'apiVersion: v1\nkind: Namespace\nmetadata: {name: other}\n',
      'kind: [\n',
    );
    const texts = new Map<string, FileReading>();
    const readOnce = (file: string, text: string): FileReading => {
      const known = texts.get(`${file} ${text}`) ?? reading(file, text);
      texts.set(`${file} ${text}`, known);
      return known;
    };
    const edit = fc.record({
      file: fc.constantFrom('a.yaml', 'b.yaml', 'c.yaml'),
      documents: fc.option(fc.array(documents, { maxLength: 3 })),
      leaving: fc.boolean(),
    });

    it('gives the same result as a full scan', async function () {
      this.timeout(60_000);
      await fc.assert(
        fc.property(fc.array(fc.array(edit, { maxLength: 2 }), { maxLength: 12 }), (passes) => {
          const files = new Map<string, FileReading>();
          let state = NO_FILES;
          for (const [pass, edits] of passes.entries()) {
            for (const { file, documents, leaving } of edits) {
              const known = files.get(file);
              if (documents) files.set(file, readOnce(file, documents.join('---\n')));
              else if (leaving && known) files.set(file, { ...known, leaving: true });
              else files.delete(file);
            }
            const now = `2026-01-01T00:00:${String(pass).padStart(2, '0')}Z`;
            const all = foldAllFiles(state, files, now);
            state = foldFiles(state, new Map(files), now);
            expect(plain(state.cluster)).to.deep.equal(plain(all.cluster));
            expect(state.problems).to.deep.equal(all.problems);
            expect([...state.disputed]).to.have.members([...all.disputed]);
            expect(comparable(state.objects)).to.deep.equal(comparable(all.objects));
            expect(comparable(state.derived.objects)).to.deep.equal(comparable(all.derived.objects));
            expect([...state.derived.namespaces.keys()]).to.deep.equal([...all.derived.namespaces.keys()]);
          }
        }),
        { numRuns: 300 },
      );
    });

    it('recomputes nothing for unchanged files', () => {
      const files = new Map([
        ['a.yaml', reading('a.yaml', `${route('a')}---\n${service('s', '127.0.0.1:1')}`)],
        ['b.yaml', reading('b.yaml', route('b'))],
      ]);
      const before = foldFiles(NO_FILES, new Map(files), T0);
      files.set('b.yaml', reading('b.yaml', route('b', 81)));
      const after = foldFiles(before, new Map(files), T0);
      expect(after.derived).to.equal(before.derived);
      expect(after.problems).to.equal(before.problems);
      expect(after.cluster.Service).to.equal(before.cluster.Service);
      expect(httpRoute(after, 'b')?.metadata.generation).to.equal(2);
    });
  });
});

/** Copies the versioned maps to plain ones, so that they are compared by content. */
function plain(cluster: ObjectMaps): ClusterSnapshot {
  return clusterOf((kind) => new Map(cluster[kind]));
}

function comparable(objects: FilesState['objects']): ReadonlyMap<string, unknown> {
  return new Map(
    [...objects].map(([key, { id, namespace, object, found }]) => [
      key,
      { id, namespace, object, file: found.file, line: found.firstLine },
    ]),
  );
}
