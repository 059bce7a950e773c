/**
 * Follows each page of the manual from top to bottom, starting from the sample application in examples/shop.
 *
 * - A `yaml` block is applied as objects, or merged into the configuration file, and must pass `validate --strict`.
 * - A `console` block that uses `$GATEWAY` runs against a gateway, and must print the lines that the manual shows.
 * - A `sh` block needs a cluster or another server. test/unit/docs/commands.test.ts checks its commands.
 */
import { spawnSync } from 'node:child_process';

import { expect } from 'chai';
import { stringify } from 'yaml';

import { validateCommand } from '../../../src/tools/cli/validate-command.js';
import { commandsOf, missingLines, runCommands } from '../../support/docs/console-session.js';
import { ExampleGateway } from '../../support/docs/example-gateway.js';
import { AUTHORITY, type ExampleState, follow, manifestOf } from '../../support/docs/example-state.js';
import { codeBlocks, MANUAL, type CodeBlock } from '../../support/docs/pages.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { skipWithout } from '../../support/prerequisites.js';

const HAS_CURL = spawnSync('bash', ['-c', 'curl --version']).status === 0;

const isYaml = ({ language }: CodeBlock): boolean => language === 'yaml';
const isSession = ({ language, text }: CodeBlock): boolean =>
  language === 'console' && /\$GATEWAY|trickster-gateway (validate|explain --source) examples/.test(text);

describe('the examples of the manual', function () {
  this.timeout(120_000);

  let directory: TemporaryDirectory;

  before(() => {
    directory = new TemporaryDirectory();
    const client = AUTHORITY.client('alice', { dnsNames: ['alice.users.example.com'] });
    directory.write('fullchain.pem', AUTHORITY.certificate);
    directory.write('client.pem', client.certificate);
    directory.write('client-key.pem', client.privateKey);
  });

  after(() => {
    directory.remove();
  });

  function expectValid({ location }: CodeBlock, state: ExampleState): void {
    const config = directory.write('configuration.yaml', stringify(state.configuration));
    const standardInput = Buffer.from(manifestOf(state.objects));
    const { text, exitCode } = validateCommand(['-'], { config, strict: true, standardInput });
    expect(exitCode, `${location}\n${text}`).to.equal(0);
  }

  async function expectOutput({ text, location }: CodeBlock, gateway: ExampleGateway): Promise<void> {
    const commands = commandsOf(text);
    const outputs = await runCommands(commands, directory.path, gateway.environment);
    for (const [index, { text: command, expected }] of commands.entries()) {
      const output = outputs[index] ?? '';
      expect(missingLines(expected, output), `${location}\n$ ${command}\n${output}\n`).to.deep.equal([]);
    }
  }

  for (const page of MANUAL.filter((one) => codeBlocks(one).some(isYaml))) {
    it(`are valid in ${page}`, () => {
      for (const [block, state] of follow(page, directory)) if (isYaml(block)) expectValid(block, state);
    });
  }

  for (const page of MANUAL.filter((one) => codeBlocks(one).some(isSession))) {
    it(`print what ${page} shows [extended]`, async function () {
      if (!HAS_CURL) skipWithout(this, 'bash and curl');
      const gateway = await ExampleGateway.create();
      try {
        for (const [block, state] of follow(page, directory)) {
          if (!isSession(block)) continue;
          await gateway.serve(state);
          await expectOutput(block, gateway);
        }
      } finally {
        await gateway.stop();
      }
    });
  }
});
