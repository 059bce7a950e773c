import { spawnSync } from 'node:child_process';
import { chmodSync } from 'node:fs';

import { expect } from 'chai';

import { completionResponse } from '../../../../src/tools/cli/completion.js';
import { createPlugin } from '../../../../src/tools/cli/plugin/plugin-program.js';
import { createProgram } from '../../../../src/tools/cli/program.js';
import { builtFile } from '../../../support/current-build.js';
import { TemporaryDirectory } from '../../../support/temporary-directory.js';

const gateway = createProgram(() => undefined);
const FILES = [':0'];

function complete(line: string, program = gateway): string[] {
  const lines = completionResponse(program, line.split(' ')).trimEnd().split('\n');
  return lines.map((one) => one.split('\t')[0]!).filter((one) => one !== ':4');
}

describe('shell completion', () => {
  for (const program of [gateway, createPlugin()])
    it(`offers each command and option of ${program.name()}`, () => {
      expect(complete('', program)).to.deep.equal(program.commands.map((command) => command.name()));
      for (const command of program.commands)
        expect(complete(`${command.name()} -`, program)).to.have.members([
          ...command.options.map(({ long }) => long),
          '--help',
        ]);
    });

  const CASES: readonly (readonly [string, readonly string[]])[] = [
    ['val', ['validate']],
    ['help val', ['validate']],
    ['validate --str', ['--strict']],
    ['validate --strict ', FILES],
    ['run --config ', FILES],
    ['run --config=a', FILES],
    ['run --workers ', []],
    ['proxy --provider ', ['prometheus', 'influxdb', 'clickhouse', 'graphite']],
    ['proxy --provider=g', ['graphite']],
    ['proxy --print c', ['cluster']],
    ['proxy --print --tls-k', ['--tls-key']],
    ['tune-waf -o j', ['json']],
    ['purge ', []],
    ['tune-waf ', []],
    ['completion ', ['bash', 'zsh', 'fish']],
  ];
  for (const [line, expected] of CASES)
    it(`of "${line}" is ${expected === FILES ? 'a file' : expected.join(', ') || 'nothing'}`, () => {
      expect(complete(line)).to.deep.equal(expected);
    });

  it('works in bash, with the script that the command prints', () => {
    const directory = new TemporaryDirectory();
    const command = `#!/bin/sh\nexec "${process.execPath}" "${builtFile('src/main.js')}" "$@"\n`;
    chmodSync(directory.write('trickster-gateway', command), 0o755);
    const script = `eval "$(trickster-gateway completion bash)"
      COMP_WORDS=(trickster-gateway proxy --provider = g) COMP_CWORD=4; _trickster_gateway; echo "\${COMPREPLY[@]}"`;
    const env = { ...process.env, PATH: `${directory.path}:${process.env['PATH']}` };
    const { stdout } = spawnSync('bash', ['-c', script], { encoding: 'utf8', env });
    directory.remove();
    expect(stdout).to.equal('graphite\n');
  });

  it('gives kubectl the candidates of the plugin', () => {
    const { stdout } = spawnSync(process.execPath, [builtFile('src/kubectl-complete-trickster.js'), 'dash'], {
      encoding: 'utf8',
    });
    expect(stdout).to.match(/^dashboard\t.+\n:4\n$/);
  });
});
