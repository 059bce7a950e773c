import { Type } from '@sinclair/typebox';

import { problemWhen } from '../../control-plane/apis/rules/rule.js';
import { atomicList } from '../../control-plane/apis/schema.js';
import { itemPath } from '../../control-plane/apis/validation/field-problem.js';
import {
  instructionProblem,
  type RewriteInstruction,
} from '../../shared/formats/http/rewrite-instruction.js';
import { list, section, value } from '../../shared/formats/options/fields.js';
import type { Reader } from '../../shared/formats/options/readers.js';
import {
  type ConfigContext,
  configSection,
  defineControl,
  entriesOf,
  policyField,
} from '../control-definition.js';
import type { Rewriter } from './config.js';

const policySchema = Type.Optional(
  atomicList(atomicList(Type.String({ maxLength: 4096 }), { minItems: 2, maxItems: 5 }), {
    minItems: 1,
    maxItems: 64,
    description:
      'Rewrite instructions, applied in order after access control, such as [path, replace, /old/, /new/]. For a fixed header or a path prefix, prefer the filters of the route.',
  }),
);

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

const SECTION = { section: 'request_rewriters', entry: rewriterSection } as const;

/** Rewrites requests that passed access control. */
export const requestRewriter = defineControl({
  stage: 'request',
  types: { rewriter: { title: 'request rewriter', role: 'edit', affectsCache: true, protects: () => false } },
  policy: policyField({
    field: 'requestRewriter',
    schema: policySchema,
    // The diagnostics show each instruction as one line, without the values of headers and parameters.
    publicFields: [],
    *problems(instructions) {
      for (const [index, instruction] of instructions.entries()) {
        const problem =
          instruction[0] === 'chain'
            ? 'chain is only supported in the configuration file'
            : instructionProblem(instruction);
        yield* problemWhen(
          problem !== undefined,
          itemPath('spec.requestRewriter', index),
          `is not a valid instruction: ${problem ?? ''}`,
        );
      }
    },
    build: (instructions, { id }) => [{ key: `rewriter/${id}`, type: 'rewriter', instructions }],
  }),
  config: configSection({
    ...SECTION,
    parameter: {
      name: 'req_rewriter_name',
      field: 'requestRewriterName',
      meaning: 'The rewriter for all requests that pass access control.',
    },
    build: readRewriter,
  }),
});

/** Trickster allows as many. */
const MAX_CHAINED = 32;

/**
 * Reads a rewriter and inlines those that it names in `chain exec`. Throws if one is missing or refers to
 * itself.
 */
export function readRewriter(
  instructions: readonly RewriteInstruction[],
  { key, sections }: ConfigContext,
): Rewriter {
  const all = entriesOf(sections, SECTION);
  let chained = 0;
  const unchain = (some: readonly RewriteInstruction[]): readonly RewriteInstruction[] =>
    some.flatMap((instruction) => {
      const [what, , name = ''] = instruction;
      if (what !== 'chain') return [instruction];
      const next = Object.hasOwn(all, name) ? all[name] : undefined;
      if (!next) throw new Error(`"${name}" is not defined in request_rewriters`);
      if (++chained > MAX_CHAINED)
        throw new Error(`more than ${String(MAX_CHAINED)} rewriters are chained, or the chain has a cycle`);
      return unchain(next);
    });
  return { key, type: 'rewriter', instructions: unchain(instructions) };
}
