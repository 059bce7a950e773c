import { expect } from 'chai';

import { OptionsFile } from '../../../src/options/options-file.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';

describe('OptionsFile', () => {
  let directory: TemporaryDirectory;

  beforeEach(() => {
    directory = new TemporaryDirectory();
  });

  afterEach(() => {
    directory.remove();
  });

  const write = (text: string): string => directory.write('config.yaml', text);

  function change(before: string, after: string) {
    const file = new OptionsFile(write(before), {});
    const { options } = file;
    write(after);
    return { file, before: options, after: file.reload() };
  }

  it('applies live keys on a reload, and lists the keys that need a restart', () => {
    const { after } = change(
      'engine: {workers: 1}',
      `engine: {workers: 2}
kubernetes: {defaults: {timeout: 5s, sticky_secret_file: /secret}, read_only: true}
negative_caches: {default: {"404": 3s}}
listeners: {"443": {connections_limit: 5}}
mgmt: {listen_port: 1, shutdown_delay: 9s}
logging: {log_level: debug}
access_log: {enabled: true, format: common}
demo_origin: {listen_ports: [1]}`,
    );
    expect(after.options).to.have.nested.property('engine.workers', 1);
    expect(after.options).to.have.nested.property('classDefaults.timeoutMs', 5000);
    expect(after.options.negativeCaches).to.deep.equal({ default: { 404: 3000 } });
    expect(after.options.listeners['443']).to.include({ connectionsLimit: 5 });
    expect(after.options.management).to.include({ port: 8484, shutdownDelayMs: 9000 });
    expect(after.options.logging).to.deep.equal({ level: 'debug' });
    expect(after.options.accessLog).to.include({ enabled: true, format: 'common' });
    expect(after).not.to.have.property('fault');
    expect([...after.waiting].sort()).to.deep.equal([
      'demo_origin',
      'engine.workers',
      'kubernetes.defaults.sticky_secret_file',
      'kubernetes.read_only',
      'mgmt.listen_port',
    ]);
  });

  it('lists no pending key after the change is reverted in the file', () => {
    const { file, before } = change('engine: {workers: 1}', 'engine: {workers: 2}');
    expect(file.options, 'nothing was taken up').to.equal(before);
    write('engine: {workers: "1"}\nmetrics:\ncaches: {default: {filesystem: {max_size_bytes: 1024Mi}}}');
    expect(file.reload()).to.deep.equal({ options: before, changed: [], waiting: [] });
  });

  it('defers a class parameter that refers to a new cache until the restart', () => {
    const { after } = change(
      'kubernetes: {defaults: {cache_name: default, timeout: 1s}}',
      'kubernetes: {defaults: {cache_name: big, timeout: 2s}}\ncaches: {default: {}, big: {}}',
    );
    expect(after.changed).to.deep.equal(['kubernetes.defaults.timeout']);
    expect(after.options.classDefaults).to.include({ cacheName: 'default', timeoutMs: 2000 });
    expect([...after.waiting].sort()).to.deep.equal(['caches.big', 'kubernetes.defaults.cache_name']);
  });

  it('keeps the active options if the file is invalid or missing', () => {
    const { file, before, after } = change('logging: {log_level: warn}', 'loging: {log_level: debug}');
    expect(after.options).to.equal(before);
    expect(after.fault).to.include('loging: unknown key, did you mean logging?');
    directory.remove('config.yaml');
    expect(file.reload().fault).to.include('cannot be read');
    write('logging: {log_level: debug}');
    expect(file.reload()).to.have.nested.property('options.logging.level', 'debug');
  });

  it('gives flags precedence over the file after every reload', () => {
    const path = write('');
    const file = new OptionsFile(path, { logging: { log_level: 'error' } });
    write('logging: {log_level: debug}');
    expect(file.reload()).to.deep.equal({ options: file.options, changed: [], waiting: [] });
    expect(file.options.logging.level).to.equal('error');
  });
});
