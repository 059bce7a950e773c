const BYTE_ORDER_MARK = /^\uFEFF/;

/**
 * Decodes a file as UTF-8 or UTF-16, with or without a byte-order mark (YAML 1.2 §5.2; Windows PowerShell writes
 * UTF-16). Line endings become line feeds (§5.4), and invalid bytes become U+FFFD.
 */
export function decodeText(bytes: Buffer): string {
  const text = new TextDecoder(encodingOf(bytes), { ignoreBOM: true }).decode(bytes);
  return withPlainSpaces(text.replace(BYTE_ORDER_MARK, '').replaceAll(/\r\n?/g, '\n'));
}

/** The first character of YAML is ASCII or a byte-order mark. */
function encodingOf([first, second]: Buffer): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be';
  return 'utf-8';
}

/** No-break spaces, which are common in text copied from web pages. */
const NO_BREAK = /[\u00A0\u2007\u202F]/;
/** The text before the first value of a line: indentation, dashes and a key. */
const BEFORE_VALUE = /^[\s]*(?:-\s+)*(?:[\w./"'-]+:\s+)?/;
const FLOW_KEY = /[{,] ?[\w./"'-]+:\s+/g;

/**
 * Text copied from a web page may be indented or aligned with no-break spaces, which YAML treats as letters. No-break
 * spaces within a value are part of it and are kept.
 */
function withPlainSpaces(text: string): string {
  if (!NO_BREAK.test(text)) return text;
  return text
    .split('\n')
    .map((line) =>
      NO_BREAK.test(line)
        ? line.trimEnd().replace(BEFORE_VALUE, plainSpaces).replaceAll(FLOW_KEY, plainSpaces)
        : line,
    )
    .join('\n');
}

function plainSpaces(text: string): string {
  return text.replaceAll(/[\u00A0\u2007\u202F]/g, ' ');
}
