import type { Rewriter } from '../../ir/access-control.js';
import type { RewriteInstruction } from '../../formats/http/rewrite-instruction.js';

/** Trickster allows as many. */
const MAX_CHAINED = 32;

/**
 * Reads a rewriter and inlines those that it names in `chain exec`. Throws if one is missing or refers to
 * itself.
 */
export function readRewriter(
  key: string,
  instructions: readonly RewriteInstruction[],
  all: Readonly<Record<string, readonly RewriteInstruction[]>>,
): Rewriter {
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
