/**
 * Rewrites an irregular head that has only one reading into the regular form of RFC 9112.
 *
 * Only what the strict parser has refused comes here, and the result goes through the same parser. A regular message
 * therefore pays nothing, the received bytes of an irregular one are never forwarded, and whatever is not rewritten here
 * stays refused.
 */

export interface RegularForm {
  /** The rewritten lines. Of an incomplete section, those that can be judged already. */
  readonly bytes: Buffer;
  /** The offset after the section in the received buffer, or undefined if its empty line has not arrived. */
  readonly behind: number | undefined;
}

const EMPTY_LINE = /(?:^|\n)\r?\n/;
/** Section 2.2: a recipient may take a single LF for the end of a line. */
const LINE_END = /\r?\n/;
/** RFC 9110 section 2.5: a higher minor version is read as the highest one that is known. */
const LATER_MINOR = /(?<= HTTP\/1\.)[2-9]$/;
/** Scripts copy the version of the client's request, or invent one. */
const OTHER_VERSION = /^HTTP\/(?:1\.[2-9]|[02-9](?:\.\d?)?)/;
/** The reason phrase is not forwarded. It ends at a CR, which stays refused. */
const REASON = /(?<=^HTTP\/1\.[01] \d{3} )[^\r]+/;
/** Enough of a status line to recognize another protocol. */
const STATUS_BYTES = 32;
const LENGTH_LINE = /^content-length:/i;
const PADDED_LENGTH = /^(content-length:)[ \t]*0+(?=\d)/i;
const CHUNKED_LINE = /^transfer-encoding:[ \t]*chunked[ \t]*$/i;
const NO_CODING_LINE = /^transfer-encoding:[ \t]*(?:identity[ \t]*)?$/i;

/** Accepts LF as the end of a line, several spaces in the request line, `HTTP/1.2`, and a length with leading zeros. */
export function regularRequestHead(buffer: Buffer, start: number, end: number): RegularForm {
  const { text, behind } = sectionOf(buffer, start, end);
  const [first = '', ...fields] = text.split(LINE_END);
  const requestLine = first
    .replaceAll(/ {2,}/g, ' ')
    .replace(/(?<= HTTP\/\d\.\d) $/, '')
    .replace(LATER_MINOR, '1');
  return formOf([requestLine, ...fields.map((line) => line.replace(PADDED_LENGTH, '$1 '))], behind);
}

/**
 * Accepts more than for a request, because nothing else reads the backend's connection: also empty lines before the status
 * line, folded headers, a space before a colon, a repeated length, and a length beside chunks.
 */
export function regularResponseHead(buffer: Buffer, start: number, end: number): RegularForm {
  let at = start;
  while (at < end && (buffer[at] === 0x0d || buffer[at] === 0x0a)) at++;
  const { text, behind } = sectionOf(buffer, at, end);
  // A later line can change the meaning of an earlier one, so until all have arrived only the status is judged.
  const [first = '', ...fields] =
    behind === undefined ? text.slice(0, STATUS_BYTES).split(/[\r\n]/, 1) : text.split(LINE_END);
  const statusLine = first
    .replaceAll(/[ \t]+/g, ' ')
    .replace(OTHER_VERSION, 'HTTP/1.1')
    .replace(REASON, '');
  return formOf([statusLine, ...withOneFraming(regularFields(fields))], behind);
}

/** Accepts LF as the end of a line, folded lines, and a space before a colon. */
export function regularResponseTrailers(buffer: Buffer): RegularForm {
  const { text, behind } = sectionOf(buffer, 0, buffer.length);
  return formOf(behind === undefined || text === '' ? [] : regularFields(text.split(LINE_END)), behind);
}

/** The text before the empty line, or all of it if that line has not arrived. */
function sectionOf(
  buffer: Buffer,
  start: number,
  end: number,
): Pick<RegularForm, 'behind'> & { text: string } {
  const received = buffer.toString('latin1', start, end);
  const empty = EMPTY_LINE.exec(received);
  const text = received.slice(0, empty?.index);
  return {
    text: text.endsWith('\r') ? text.slice(0, -1) : text,
    behind: empty ? start + empty.index + empty[0].length : undefined,
  };
}

function formOf(lines: readonly string[], behind: number | undefined): RegularForm {
  const all = behind === undefined ? lines : [...lines, '', ''];
  return { bytes: Buffer.from(all.join('\r\n'), 'latin1'), behind };
}

/** Sections 5.1 and 5.2: a proxy removes white space before the colon, and replaces each fold with a space. */
function regularFields(lines: readonly string[]): readonly string[] {
  const fields: string[] = [];
  for (const line of lines) {
    const before = /^[ \t]/.test(line) ? fields.pop() : undefined;
    fields.push(before === undefined ? line : `${before} ${line.replace(/^[ \t]+/, '')}`);
  }
  return fields.map((line) => line.replace(/^([^ \t:]+)[ \t]+:/, '$1:'));
}

/** Section 6.3: chunks override a length, which a proxy must remove, and equal lengths count as one. */
function withOneFraming(fields: readonly string[]): readonly string[] {
  const others = fields.filter((line) => !LENGTH_LINE.test(line) && !NO_CODING_LINE.test(line));
  if (others.some((line) => CHUNKED_LINE.test(line))) return others;
  const lengths = fields
    .filter((line) => LENGTH_LINE.test(line))
    .flatMap((line) => line.replace(LENGTH_LINE, '').split(','))
    .map((value) => /^[ \t]*(\d+)[ \t]*$/.exec(value)?.[1]?.replace(/^0+(?=\d)/, '') ?? value);
  return [...others, ...Array.from(new Set(lengths), (length) => `content-length: ${length}`)];
}
