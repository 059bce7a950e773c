const START = '(?P<prefix>';
const END = ').*';
const SPECIAL = /[\\^$.|?*+()[\]{}]/g;

/**
 * The Gateway API has no match for paths that start with a text, as `/admin.php` starts with `/admin`. This regular
 * expression stands for one. Unlike other regular expressions, it ranks among the path prefixes.
 */
export function textPrefixPattern(prefix: string): string {
  return `${START}${prefix.replace(SPECIAL, '\\$&')}${END}`;
}

/** Returns undefined for any other regular expression. */
export function textPrefixOf(pattern: string): string | undefined {
  if (!pattern.startsWith(START)) return undefined;
  const prefix = pattern.slice(START.length, -END.length).replace(/\\(.)/g, '$1');
  return textPrefixPattern(prefix) === pattern ? prefix : undefined;
}
