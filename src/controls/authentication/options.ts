/** Parts of the `authenticators` section of the configuration file that several methods use. */

import { type StaticDecode, type TObject, type TProperties, Type } from '@sinclair/typebox';

import { optional, section, value } from '../../shared/formats/options/fields.js';
import { type Reader, readFlag, readName } from '../../shared/formats/options/readers.js';

export const readAddress: Reader<string> = (given) =>
  typeof given === 'string' && /^https?:\/\//.test(given) && URL.canParse(given)
    ? { value: given }
    : { problem: 'must be a URL, such as http://auth.internal:4180/oauth2/auth' };

/** `cookie:session`, or one of the plain words. */
export function readPart(plain: readonly string[]): Reader<string> {
  const pattern = new RegExp(`^(${[...plain, '(header|cookie|query):.+'].join('|')})$`);
  const words = [...plain, 'header:<name>', 'cookie:<name>', 'query:<name>'];
  return (given) =>
    typeof given === 'string' && pattern.test(given)
      ? { value: given }
      : { problem: `must be ${words.join(', ')}` };
}

const loginSection = section(
  {
    showLoginForm: optional(readFlag, 'Makes browsers show a password prompt.', '`true`'),
    realm: optional(readName, 'The realm shown in the prompt.'),
  },
  (given) => given,
);

/** The keys of an authenticator that do not belong to one method. */
export const commonKeys = {
  proxy_preserve: optional(
    readFlag,
    'Forwards the credentials to the backend.',
    '`true` for `jwt`, otherwise `false`',
  ),
  observe_only: value(readFlag, {
    default: false,
    meaning: 'Identifies users for the log and the backend, but rejects no requests.',
  }),
  config: Type.Optional(loginSection),
};

/** An authenticator as one method sees it. */
export type MethodOptions<Keys extends TProperties> = StaticDecode<TObject<Keys & typeof commonKeys>>;

export type ReadFile = (path: string) => string;

export function caOf(file: string | undefined, readFile: ReadFile): { readonly caBundle?: string } {
  return file === undefined ? {} : { caBundle: readFile(file) };
}
