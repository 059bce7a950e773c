import { readdirSync, readFileSync } from 'node:fs';

import { expect } from 'chai';

import { absentGrantOf, factsOf, fieldsOf } from '../../src/shared/causes/message-facts.js';
import { composeMessage, partsOf, type WithMessage } from '../../src/shared/causes/problem-message.js';
import { isRecord } from '../../src/shared/util/is-record.js';
import { readCase, runCase } from './golden-case.js';

const folder = new URL('./testdata/', import.meta.url);

function messagesIn(value: unknown): readonly WithMessage[] {
  if (Array.isArray(value)) return value.flatMap(messagesIn);
  if (!isRecord(value)) return [];
  const { message } = value;
  return typeof message === 'string' ? [{ ...value, message }] : Object.values(value).flatMap(messagesIn);
}

/** Passing on `.message` instead of the condition compiles, but `validate` then loses the line and the absent object. */
describe('the conditions and Events of the golden cases carry as data what their text names', () => {
  let messages: readonly WithMessage[];
  const lacking = (text: RegExp, hasData: (one: WithMessage) => boolean): readonly string[] => {
    const concerned = messages.filter(({ message }) => text.test(message));
    expect(concerned).not.to.be.empty;
    return concerned.filter((one) => !hasData(one)).map(({ message }) => message);
  };

  before(() => {
    const files = readdirSync(folder).filter((name) => name.endsWith('.in.yaml'));
    messages = files.flatMap((file) => {
      const one = readCase(readFileSync(new URL(file, folder), 'utf8'));
      const { statuses, events } = runCase(one, one.objects);
      return messagesIn([statuses, events]);
    });
  });

  it('the parts print as the text', () => {
    expect(lacking(/./, (one) => composeMessage(partsOf(one)).message === one.message)).to.deep.equal([]);
  });

  it('an absent object', () => {
    const hasData = (one: WithMessage): boolean => factsOf(one).some(({ type }) => type === 'absent');
    expect(lacking(/does not exist/, hasData)).to.deep.equal([]);
  });

  it('an absent ReferenceGrant', () => {
    expect(lacking(/no ReferenceGrant/, (one) => absentGrantOf(one) !== undefined)).to.deep.equal([]);
  });

  it('the first field', () => {
    const field = /\bspec\.[\w.[\]]*[\w\]]|\b(?:metadata\.annotations|data)\["/;
    const hasData = (one: WithMessage): boolean =>
      fieldsOf(one).some((path) => path.startsWith(field.exec(one.message)?.[0] ?? ''));
    expect(lacking(field, hasData)).to.deep.equal([]);
  });
});
