import { realpathSync, renameSync, symlinkSync } from 'node:fs';
import { expect } from 'chai';

import { FileReader } from '../../../../src/control-plane/files/file-reader.js';
import { TemporaryDirectory } from '../../../support/temporary-directory.js';

describe('FileReader', () => {
  const namespace = (name: string): string =>
    `{ apiVersion: v1, kind: Namespace, metadata: { name: ${name} } }`;
  let folder: TemporaryDirectory;
  let listed: string[];
  let reader: FileReader;

  beforeEach(() => {
    folder = new TemporaryDirectory();
    folder.write('a.yaml', namespace('a'));
    listed = [];
    reader = new FileReader([folder.path], {
      graceMs: 0,
      onDirectory: (directory) => listed.push(directory),
    });
    reader.read();
    listed.length = 0;
  });
  afterEach(() => {
    folder.remove();
  });

  const read = (...hints: readonly string[]): readonly string[] =>
    [...reader.read(hints.map((name) => folder.at(name))).files.values()].flatMap(({ objects }) =>
      objects.map(({ read: { key } }) => key),
    );

  it('tells whether a file is a link', () => {
    expect(new FileReader([realpathSync(folder.path)]).read().hasLinks).to.equal(false);
    symlinkSync(folder.write('.elsewhere/b.yaml', namespace('b')), folder.at('b.yaml'));
    expect(reader.read([folder.at('b.yaml')]).hasLinks).to.equal(true);
  });

  it('tells that a root is a link, which may be pointed elsewhere without a notification', () => {
    symlinkSync(folder.path, folder.at('.current'));
    expect(new FileReader([folder.at('.current')]).read().hasLinks).to.equal(true);
  });

  it('takes up a file that is new, replaced or gone without a look at all others', () => {
    const before = reader.read([]).files;
    folder.write('b.yaml.part', namespace('b'));
    expect(reader.read([folder.at('b.yaml.part')]).files).to.equal(before);
    renameSync(folder.at('b.yaml.part'), folder.at('b.yaml'));
    expect(read('b.yaml.part', 'b.yaml')).to.have.members(['Namespace/a', 'Namespace/b']);
    folder.remove('a.yaml');
    expect(read('a.yaml')).to.deep.equal(['Namespace/b']);
    expect(listed).to.deep.equal([]);
  });

  it('looks at everything when a directory comes', () => {
    folder.write('more/c.yaml', namespace('c'));
    expect(read('more')).to.have.members(['Namespace/a', 'Namespace/c']);
    expect(listed).to.include(folder.at('more'));
  });
});
