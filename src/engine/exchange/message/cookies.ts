/** The value of the first cookie with this name in the `Cookie` headers. */
export function cookieOf(lines: readonly string[], name: string): string | undefined {
  for (const pair of lines.join(';').split(';')) {
    if (isNamed(pair, name)) return pair.slice(pair.indexOf('=') + 1).trim();
  }
  return undefined;
}

/** Joins the headers into one, without the cookies of that name. Returns `''` if nothing is left. */
export function withoutCookie(lines: readonly string[], name: string): string {
  return lines
    .join(';')
    .split(';')
    .filter((pair) => pair.trim() !== '' && !isNamed(pair, name))
    .map((pair) => pair.trim())
    .join('; ');
}

function isNamed(pair: string, name: string): boolean {
  const equals = pair.indexOf('=');
  return equals > 0 && pair.slice(0, equals).trim() === name;
}
