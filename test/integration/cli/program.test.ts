import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { MAIN } from '../../support/app/command.js';

/** Runs the command line as a user does. */
function run(...argv: readonly string[]): { status: number | null; out: string; error: string } {
  return runWith({}, ...argv);
}

function runWith(
  environment: Readonly<Record<string, string>>,
  ...argv: readonly string[]
): { status: number | null; out: string; error: string } {
  const { status, stdout, stderr } = spawnSync(process.execPath, [...MAIN, ...argv], {
    encoding: 'utf8',
    // What another loader makes of the same files cannot be merged into the coverage of this process.
    env: { PATH: process.env['PATH'], NODE_V8_COVERAGE: '', ...environment },
  });
  return { status, out: stdout, error: stderr };
}

describe('trickster-gateway', function () {
  this.timeout(120_000);

  let directory: string;

  before(() => {
    directory = mkdtempSync(join(tmpdir(), 'program-'));
    writeFileSync(join(directory, 'bad.yaml'), 'kind: Gateway\n');
    writeFileSync(join(directory, 'config.yaml'), 'mgmt: {listen_prt: 1}\n');
  });

  after(() => {
    rmSync(directory, { recursive: true });
  });

  it('reports its version', () => {
    expect(run('version')).to.include({ status: 0, error: '' });
    expect(run('version').out).to.match(/^trickster-gateway \d+\.\d+\.\d+\S* \(Node v26\S+, OpenSSL 3\./);
  });

  it('reads standard input, in the encoding of PowerShell too', () => {
    const manifest =
      '\uFEFFapiVersion: v1\r\nkind: Service\r\nmetadata: {name: a}\r\nspec: {ports: [{port: 80}]}\r\n';
    const { status, stdout } = spawnSync(process.execPath, [...MAIN, 'validate', '-'], {
      input: Buffer.from(manifest, 'utf16le'),
      encoding: 'utf8',
      env: { PATH: process.env['PATH'], NODE_V8_COVERAGE: '' },
    });
    expect({ status, stdout }).to.deep.equal({ status: 0, stdout: '1 object, no problem\n' });
  });

  it('obeys SIGTERM before the program is loaded, because PID 1 gets only signals that it handles [extended]', () => {
    // What the entry does last before it loads the rest.
    const atLoading = `process.setSourceMapsEnabled = () => process.kill(process.pid, 'SIGTERM')`;
    const config = join(mkdtempSync(join(directory, '.ports-')), 'config.yaml');
    writeFileSync(config, 'mgmt: {listen_port: 0}\nmetrics: {listen_address: 127.0.0.1, listen_port: 0}\n');
    const { status, signal } = spawnSync(
      process.execPath,
      [
        ...[
          '--import',
          './hack/register-typescript.mjs',
          '--import',
          `data:text/javascript,${encodeURIComponent(atLoading)}`,
        ],
        ...['src/main.ts', 'run', '--config', config, '--source', directory],
      ],
      { env: { PATH: process.env['PATH'], NODE_V8_COVERAGE: '' }, timeout: 110_000, killSignal: 'SIGKILL' },
    );
    // Had nobody requested it, the signal itself would have ended the process: process 1 would go on.
    expect(signal).to.equal(null);
    // At once, or by an orderly stop when the signal was only looked at after the start.
    expect(status).to.be.oneOf([143, 0]);
  });

  it('exits with 1 when the input is at fault', () => {
    expect(run('validate', join(directory, 'bad.yaml')).status).to.equal(1);
    const config = run('run', '--config', join(directory, 'config.yaml'), '--source', directory);
    expect(config.status).to.equal(1);
    expect(config.error).to.include('did you mean listen_port?');
  });

  it('exits with 2 for wrong use', () => {
    expect(run('serve').status).to.equal(2);
    expect(run('run', '--transport', 'quic').status).to.equal(2);
    expect(run('run', '--workers', 'many').status).to.equal(2);
    expect(run('run', '--source', directory, '--kubeconfig', 'x').status).to.equal(2);
  });

  it('takes an empty environment variable for an absent one [extended]', () => {
    const empty = {
      TRICKSTER_SOURCE: '',
      TRICKSTER_WORKERS: '',
      TRICKSTER_CONFIG: '',
      TRICKSTER_LOG_LEVEL: '',
    };
    const cluster = runWith(empty, 'run', '--kubeconfig', join(directory, 'none'));
    expect(cluster.status).to.equal(3);
    expect(cluster.error).to.include('none cannot be read');
  });

  it('exits with 3 when the environment is at fault', () => {
    const status = run('status', '--mgmt', 'http://127.0.0.1:1');
    expect(status.status).to.equal(3);
    expect(status.error).to.include('No gateway responds at');
    const cluster = run('run', '--kubeconfig', join(directory, 'none'));
    expect(cluster.status).to.equal(3);
    expect(cluster.error).to.include('cannot be read');
  });
});
