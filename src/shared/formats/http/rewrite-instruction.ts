/** A request rewrite in Trickster's format: `['path', 'replace', '/old/', '/new/']`. */
export type RewriteInstruction = readonly string[];

/** The values allowed at a position of an instruction. */
interface Location {
  readonly is: string;
  readonly allows: RegExp;
  readonly isOptional?: boolean;
}

const NAME: Location = { is: 'a name', allows: /^[A-Za-z0-9!#$%&'*+\-.^_`|~]+$/ };
const TEXT: Location = { is: 'a string without control characters', allows: /^[^\u0000-\u001f\u007f]*$/ };
const SOUGHT: Location = { is: 'a non-empty string', allows: /^[^\u0000-\u001f\u007f]+$/ };
const SCHEME: Location = { is: 'http or https', allows: /^https?$/ };
const POSITION: Location = { is: 'a position in the path, such as 0', allows: /^\d{1,3}$/, isOptional: true };

const FORMS: ReadonlyMap<string, readonly Location[]> = new Map([
  ['header set', [NAME, TEXT]],
  ['header replace', [NAME, SOUGHT, TEXT]],
  ['header delete', [NAME]],
  ['header append', [NAME, TEXT]],
  ['header expand', [NAME, TEXT]],
  ['path expand', [SOUGHT]],
  ['path set', [TEXT, POSITION]],
  ['path replace', [SOUGHT, TEXT, POSITION]],
  ['param set', [TEXT, TEXT]],
  ['param replace', [TEXT, SOUGHT, TEXT]],
  ['param delete', [TEXT]],
  ['param append', [TEXT, TEXT]],
  ['params set', [TEXT]],
  ['params replace', [SOUGHT, TEXT]],
  ['method set', [NAME]],
  ['host set', [SOUGHT]],
  ['host replace', [SOUGHT, TEXT]],
  ['hostname set', [SOUGHT]],
  ['hostname replace', [SOUGHT, TEXT]],
  ['port set', [TEXT]],
  ['port replace', [SOUGHT, TEXT]],
  ['port delete', []],
  ['scheme set', [SCHEME]],
  ['chain exec', [TEXT]],
]);

/** Returns the problem with an instruction, or undefined if it is valid. */
export function instructionProblem([what = '', how = '', ...words]: RewriteInstruction): string | undefined {
  const kind = `${what} ${how}`;
  const locations = FORMS.get(kind);
  if (!locations) return `unknown instruction "${kind}"; use one of: ${[...FORMS.keys()].join(', ')}`;
  if (words.length > locations.length) return `"${kind}" takes at most ${String(locations.length)} arguments`;
  for (const [index, { is, allows, isOptional }] of locations.entries()) {
    const word = words[index];
    if (word === undefined ? isOptional !== true : !allows.test(word))
      return `"${kind}": word ${String(index + 3)} must be ${is}`;
  }
  return undefined;
}
