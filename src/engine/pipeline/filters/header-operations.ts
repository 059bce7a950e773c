import { FRAMING_NAMES } from '../../../shared/formats/http/header-names.js';
import type { HeaderOperation } from '../../../shared/ir/cache-policy.js';
import type { HeaderModifier } from '../../../shared/ir/http-filter.js';
import type { StepExchange, RequestStep, ResponseStep } from '../exchange/exchange.js';
import { removeEverySpelling } from '../exchange/message/field-spellings.js';
import { FieldBlock, type Fields } from '../exchange/message/fields.js';
import type { ResponseHead } from '../exchange/message/heads.js';
import { CONTINUE, type StepOutcome } from '../exchange/steps/step-outcome.js';
import { setUrlDerivedAuthority } from '../exchange/sent-authority.js';
import { toFieldValue } from './literal.js';

/**
 * A sequence of header operations, reduced to the headers to remove and then the headers to add. Names are in lower
 * case, and values are ready for the transport.
 */
export class HeaderOperations implements ResponseStep {
  readonly #gone: readonly string[];
  readonly #added: FieldBlock | undefined;
  /** A value for `Host` rewrites the authority instead, so that `Host` and `:authority` never differ. */
  readonly #authority: string | undefined;

  constructor(operations: readonly HeaderOperation[]) {
    const prepared = operations.map(prepare);
    this.#authority = prepared.findLast(({ name, kind }) => name === 'host' && kind !== 'remove')?.value;
    const gone = new Set<string>();
    let added: PreparedOperation[] = [];
    for (const operation of prepared) {
      const { kind, name } = operation;
      if (FRAMING_NAMES.has(name) || name === 'host' || name.startsWith(':')) continue;
      if (kind !== 'append') {
        gone.add(name);
        added = added.filter((other) => other.name !== name);
      }
      if (kind !== 'remove') added.push(operation);
    }
    this.#gone = [...gone];
    if (added.length > 0) this.#added = new FieldBlock(added.flatMap(({ name, value }) => [name, value]));
  }

  apply(fields: Fields): void {
    for (const name of this.#gone) fields.remove(name);
    if (this.#added) fields.addBlock(this.#added);
  }

  asRequestStep(): RequestStep {
    return {
      run: (exchange): StepOutcome => {
        const { request } = exchange;
        if (this.#authority !== undefined) setUrlDerivedAuthority(exchange, this.#authority);
        for (const name of this.#gone) removeEverySpelling(request.fields, name);
        if (this.#added) request.fields.addBlock(this.#added);
        return CONTINUE;
      },
    };
  }

  /** Applies the operations as a response step. */
  run(_exchange: StepExchange, head: ResponseHead): void {
    this.apply(head.fields);
  }
}

/** Applies `set`, then `add`, then `remove`. A name appears in only one of them. */
export function modifierOperations({ set, add, remove }: HeaderModifier): HeaderOperations {
  return new HeaderOperations([
    ...set.map(({ name, value }) => ({ operation: 'set' as const, name, value })),
    ...add.map(({ name, value }) => ({ operation: 'append' as const, name, value })),
    ...remove.map((name) => ({ operation: 'remove' as const, name })),
  ]);
}

interface PreparedOperation {
  readonly kind: HeaderOperation['operation'];
  readonly name: string;
  readonly value: string;
}

function prepare({ operation, name, value = '' }: HeaderOperation): PreparedOperation {
  return { kind: operation, name: name.toLowerCase(), value: toFieldValue(value) };
}
