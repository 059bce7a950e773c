import { type Command, InvalidArgumentError, Option } from 'commander';

import { FINDING_KINDS } from '../diff/finding.js';
import { DIFF_FORMATS } from '../diff/print-diff.js';

const FAIL_ON: readonly string[] = [...FINDING_KINDS, 'inconclusive', 'any'];

/** The flags that `trickster-gateway diff` and `kubectl trickster diff` share. */
export function withDiffFlags(command: Command): Command {
  return command
    .addOption(new Option('-o, --output <format>', 'output format').choices(DIFF_FORMATS).default('text'))
    .option(
      '--fail-on <kinds>',
      `exit 1 on these findings, separated by commas: ${FAIL_ON.join(', ')}`,
      readKinds,
    );
}

function readKinds(text: string, before: readonly string[] = []): readonly string[] {
  const kinds = text.split(',').map((kind) => kind.trim());
  const unknown = kinds.find((kind) => !FAIL_ON.includes(kind));
  if (unknown !== undefined)
    throw new InvalidArgumentError(`"${unknown}" is not one of ${FAIL_ON.join(', ')}.`);
  return [...before, ...kinds];
}
