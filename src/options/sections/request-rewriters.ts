import { instructionProblem, type RewriteInstruction } from '../../formats/http/rewrite-instruction.js';
import { list, named, section, value } from '../fields.js';
import type { Reader } from '../readers.js';

const readInstruction: Reader<RewriteInstruction> = (given) => {
  if (!Array.isArray(given))
    return { problem: 'must be a list of words, such as [path, replace, /old/, /new/]' };
  const words = given.map(String);
  const problem = instructionProblem(words);
  return problem === undefined ? { value: words } : { problem };
};

const rewriterSection = section(
  {
    instructions: list(value(readInstruction, { meaning: '' }), {
      minItems: 1,
      meaning: '[Rewrite instructions](../guides/rewrites.md#instructions), applied in order.',
    }),
  },
  ({ instructions }): readonly RewriteInstruction[] => instructions,
  {},
);

export const requestRewritersSection = named(rewriterSection, { named: 'name', isLive: true, default: {} });
