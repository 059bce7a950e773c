/**
 * Phrases of ordinary prose that rules of the Core Rule Set take for attacks. A rule is loaded with a lookahead, so that
 * no match begins at such a phrase. It still matches anywhere else, also in the same value. The firewall's reference
 * says what each phrase gives up, and `make measure-waf` how much prose is still refused.
 *
 * A phrase is tried at every position, so a repetition at its beginning needs an upper bound.
 */
const anyOf = (words: string): string => `(?:${words.trim().split(/\s+/).join('|')})`;

/** Commands that are also everyday words, in English or another language. */
const COMMAND_WORD =
  anyOf(`batch call cluster command compact compress convert copy dash date del dir done du erase
  expand explorer export fetch file find format function head history jobs kill label last less local locate measure mode
  more mount net nice patch path print prompt query recover rename repeat replace reset route select set share shift
  shortcut sleep sort source start strings su tail time top touch tree type verify vol who zip`);
/** In lower case, these run or end another program, download a file or delay the response, with plain words as their arguments. */
const PROCESS_COMMAND = String.raw`(?-i:batch|command|dash|fetch|kill|nice|repeat|sleep|source|su|time)[\s\x22']`;
/** Any character that sentences do not have, a path, a variable, an option, and punctuation that does not end a word. */
const SHELL_SYNTAX = anyOf(String.raw`
  [^\sa-z0-9\x80-\xff.,:;!?&()\x22'%/-]
  (?<!\d)/|/(?!\d)
  %[^\s.,]
  (?<![a-z0-9\x80-\xff-])-++\S
  \s[\x22']*+(?!\.\.\.)[.?]
  (?!(?<=\.\.)\.|\.[a-z]\.[\s,])[.?!][\x22']*+[\w?]`);
/** A telephone number, a price, an email address, or a host name that begins with `www`. */
const CONTACT_DETAIL = String.raw`[ ](?:[+$]?\d++(?:\.\d\d\b)?(?!@)|(?:www\.|\w[\w.+-]{0,63}+@)\w[\w-]*+(?:\.\w[\w-]*+)++)`;
const CLOSED_QUOTES = String.raw`(?=(?:[^\n\x22']++|\x22[^\n\x22]*+\x22|'[^\n']*+')*+(?:\n|\z))`;
/** An open quote continues a command on later lines, so whatever follows a quote on those must be plain too. */
const PLAIN_AFTER_QUOTES = String.raw`(?=.{0,4000}+\z)(?!.*?[\x22'][^\n\x22']*?${SHELL_SYNTAX})`;
const PLAIN_LINE = String.raw`(?=[^\n]{0,4000}+(?:\n|\z))(?=(?:${CONTACT_DETAIL}|(?!${SHELL_SYNTAX})[^\n])*+(?:\n|\z))(?:${CLOSED_QUOTES}|${PLAIN_AFTER_QUOTES})`;
/** A line of dots, which as a command lacks its file. */
const ELLIPSIS = String.raw`\r?\n\s{0,40}+\.[ .]*+\r?\n`;
/** "More details follow." at the beginning of any line but the first, and a clause with "who" after a semicolon. */
const SENTENCE = String.raw`(?:;?\r?\n|(?<=\n)|;(?=[ ]who[ ][a-z]++[ ][a-z]++[ ][a-z]))\s{0,40}+(?=[(\x22]?(?!${PROCESS_COMMAND})${COMMAND_WORD}(?:[.,:!?\x80-\xff-]|'[a-z]{1,2}[ ]|\x22[\s.,]|[ ]++[\w(\x22:+\x80-\xff]))${PLAIN_LINE}|${ELLIPSIS}`;
/** "1. Select the size", "Update: it works" and "; open the box" */
const INSTRUCTION = String.raw`[\s\d.;*-]{1,12}+(?:create|delete|insert|load|open|rename|select|update)(?::[ ]|[ ](?:an?|it|my|the|this|your)\s++)(?!(?:as|from|set)\b)[a-z]`;

/** By rule. Each pattern sees the value after the rule's transformations. */
const PHRASES: ReadonlyMap<number, string> = new Map([
  // "How do I get started?" ends a line, but has neither a path nor a version.
  [921_110, String.raw`[a-z]{1,9}+\s++\w[^\s/]*+[\r\n](?!\s*+http/)`],
  // "Location: Berlin"
  [921_120, String.raw`\s{1,40}+location:[ ][\w ,\x80-\xff-]++\.?(?:\r?\n(?![ \t])|\z)`],
  ...[932_100, 932_105, 932_110, 932_115, 932_150].map((rule) => [rule, SENTENCE] as const),
  // Their successors in version 4.
  ...[932_125, 932_230, 932_235, 932_250, 932_260, 932_340, 932_370, 932_380].map(
    (rule) => [rule, SENTENCE] as const,
  ),
  // "the system (see above)" and "the file (PDF)". Two words are no PHP expression, unless the first is a keyword.
  [
    933_160,
    String.raw`file\s++\(\w++\)|[a-z]{2,9}+\s++\((?!clone|include|new|print|require|yield)[\w\x80-\xff]++\s++[\w\x80-\xff][\w\s,.\x80-\xff-]*+\)`,
  ],
  // "(part one) (1999)" and "(Colette). (1873)" call no function.
  [
    933_210,
    String.raw`\[[\d/]++\]\s|\((?:\d++\)\s|\x22\w++[ ][\w ]++\x22\)|\w++\)\.?\s\(\d{1,4}\)|(?!new\b)\w++[ ]\w++(?:\)\.?\s|[ ']\w))`,
  ],
  // The Russian and Ukrainian endings "яют(ь)(ся)", cut down to their low bytes, are no event handlers.
  [941_120, String.raw`.(?-i:ONBL?(?:AO)?)(?![a-z])`],
  // An exclamation mark after a quotation, and one of the rule's keywords alone in quotes.
  [
    942_190,
    String.raw`(?<=[a-z\x80-\xff]|[a-z]')[\x22']!(?:\s|\x22(?:[\s.,]|\z))|(?<=\s)\x22(?:having|select|union)\x22[\s.,]`,
  ],
  // "I am having trouble." In a multipart field, ModSecurity 3.0.9 drops the line break before the next sentence.
  [
    942_230,
    String.raw`having\s++[a-z]++(?:[ ]?[\x22']|-)[a-z]++[\x22']?\s++[a-z]|having(?:\s++[a-z]++)?[.,!?]++\x22?(?:\s|\z|(?-i:[A-Z][a-z]*+)(?:,|[ ][a-z]|\z))`,
  ],
  [942_320, INSTRUCTION],
  [942_350, INSTRUCTION],
  // ", as seen from" gives no column an alias.
  [942_360, String.raw`${INSTRUCTION}|[,:]\s++as[ ][a-z]++\s++from`],
]);

/** The pattern of a rule and its ID, in the layout of the rule set's files. A rule in another layout is left as it is. */
const RULE = /^(SecRule \S+ "@rx )(.+)(" \\\r?\n\s*"id:(\d+),)/gm;

export function allowOrdinaryPhrases(rules: string): string {
  return rules.replace(RULE, (whole, ...[before, pattern, after, id]: string[]) => {
    const phrase = PHRASES.get(Number(id));
    // A lookahead in front of the pattern would turn off PCRE2's optimization of its leading repetitions.
    return phrase === undefined ? whole : `${before}(?=(?is)${phrase})(*PRUNE)(*FAIL)|${pattern}${after}`;
  });
}
