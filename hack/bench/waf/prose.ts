/** Messages of several lines, made of the sayings, jokes and quotations in Debian's `fortunes` packages. */
import { isUtf8 } from 'node:buffer';
import { hash } from 'node:crypto';
import { globSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { stripVTControlCharacters } from 'node:util';

import { unpackPackages } from '../../time-series/packages.js';

/** The package of each language, and its files. */
export const LANGUAGES = {
  English: [
    'fortunes',
    '{art,education,food,fortunes,humorists,kids,law,literature,love,medicine,miscellaneous,news,people,pets,platitudes,politics,riddles,science,songs-poems,sports,wisdom,work}',
  ],
  German: ['fortunes-de', 'de/*'],
  Spanish: ['fortunes-es', 'es/*'],
  Italian: ['fortunes-it', 'it/*'],
  Portuguese: ['fortunes-br', 'brasil'],
  Czech: ['fortunes-cs', 'cs/*'],
  Russian: ['fortunes-ru', 'ru/*'],
  Chinese: ['fortunes-zh', '{tang300,song100}'],
} as const;

/** Collections of commands, code, chat logs and drawings. */
const NOT_PROSE =
  /ascii|banner|comput|debian|infodrom|informatica|linux|lkml|pocitace|programming|tips|translations/;
const TEXTS_PER_MESSAGE = 3;

/** The other collections have some drawings too. */
const isMostlyLetters = (text: string): boolean =>
  2 * text.replaceAll(/\P{L}/gu, '').length > text.replaceAll(/\s/g, '').length;

/** Each text belongs to one half, by its hash. Only `tuning` may be read while the rules are adjusted. */
export function messagesOf(files: string, half: 'tuning' | 'test'): readonly string[] {
  const packages = Object.values(LANGUAGES).map(([name]) => name);
  const cwd = unpackPackages(path.resolve('build/waf/fortunes'), packages).find('usr/share/games/fortunes');
  const all = globSync(files, { cwd })
    .filter(
      (file) =>
        !NOT_PROSE.test(file) && !/\.(?:dat|u8)$/.test(file) && statSync(path.join(cwd, file)).isFile(),
    )
    .map((file) => readFileSync(path.join(cwd, file)))
    .flatMap((bytes) => bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1').split(/^%\r?\n/m))
    .map((text) =>
      stripVTControlCharacters(text)
        .replaceAll(/.[\b]|\r/g, '')
        .trim(),
    );
  const texts = [...new Map(all.filter(isMostlyLetters).map((text) => [hash('sha256', text), text]))]
    .filter(([digest]) => digest < '8' === (half === 'tuning'))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, text]) => text);
  return Array.from({ length: Math.floor(texts.length / TEXTS_PER_MESSAGE) }, (_, at) =>
    texts.slice(at * TEXTS_PER_MESSAGE, (at + 1) * TEXTS_PER_MESSAGE).join('\n'),
  );
}
