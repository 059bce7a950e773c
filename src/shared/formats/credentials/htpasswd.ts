/** How a password is stored; `plain` only where the caller allows it. */
export type PasswordFormat =
  'bcrypt' | 'apr1' | 'md5-crypt' | 'sha' | 'ssha' | 'sha256-crypt' | 'sha512-crypt' | 'plain';

export interface PasswordList {
  /** User → stored password. */
  readonly users: ReadonlyMap<string, string>;
  /** The unusable entries, by line or user. They never contain a password or hash. */
  readonly problems: readonly string[];
}

export interface PasswordRules {
  /** Treats a text that is not a hash as a plaintext password. */
  readonly allowPlain: boolean;
}

/** A higher cost would make one verification take seconds, so that one user list could stall all others. */
const MAX_BCRYPT_COST = 14;
const MAX_SHA_ROUNDS = 500_000;

const FORMATS: readonly (readonly [RegExp, PasswordFormat])[] = [
  [/^\$2[aby]\$\d\d\$[./0-9A-Za-z]{53}$/, 'bcrypt'],
  [/^\$apr1\$[^$]{1,8}\$[./0-9A-Za-z]{22}$/, 'apr1'],
  [/^\$1\$[^$]{1,8}\$[./0-9A-Za-z]{22}$/, 'md5-crypt'],
  [/^\{SHA\}[+/0-9A-Za-z]{27}=$/, 'sha'],
  [/^\{SSHA\}[+/0-9A-Za-z]{28,}={0,2}$/, 'ssha'],
  [/^\$5\$(rounds=\d+\$)?[^$]{1,16}\$[./0-9A-Za-z]{43}$/, 'sha256-crypt'],
  [/^\$6\$(rounds=\d+\$)?[^$]{1,16}\$[./0-9A-Za-z]{86}$/, 'sha512-crypt'],
];

/** Returns undefined if the text is not a supported hash. */
export function passwordFormatOf(stored: string): PasswordFormat | undefined {
  return FORMATS.find(([pattern]) => pattern.test(stored))?.[1];
}

/** Why a stored password cannot be used; undefined when it can. */
export function passwordProblem(stored: string, { allowPlain }: PasswordRules): string | undefined {
  const format = passwordFormatOf(stored);
  if (format === 'bcrypt' && Number(stored.slice(4, 6)) > MAX_BCRYPT_COST)
    return `the bcrypt cost exceeds ${String(MAX_BCRYPT_COST)}`;
  if (Number(/^\$[56]\$rounds=(\d+)\$/.exec(stored)?.[1] ?? 0) > MAX_SHA_ROUNDS)
    return `the hash has more than ${String(MAX_SHA_ROUNDS)} rounds`;
  if (format || (allowPlain && stored !== '' && !looksHashed(stored))) return undefined;
  return 'not a bcrypt, apr1, SHA, SHA-256 crypt or SHA-512 crypt hash';
}

/** A damaged or unknown hash must not become a password. */
function looksHashed(text: string): boolean {
  return /^(\$[0-9a-z]+\$|\{[A-Z0-9]+\})/.test(text);
}

/** The lines `user:hash` of an htpasswd file; what follows a further colon is a comment. */
export function parseHtpasswd(text: string, rules: PasswordRules): PasswordList {
  const entries = text.split(/\r?\n/).flatMap((line, index): PasswordEntry[] => {
    if (line.trim() === '' || line.startsWith('#')) return [];
    const [user = '', stored] = line.split(':');
    return [{ user, stored: stored?.trim(), location: `line ${String(index + 1)}` }];
  });
  return listOf(entries, rules);
}

/** A map of users, as a Secret or a configuration file has it. */
export function passwordsOf(users: Readonly<Record<string, string>>, rules: PasswordRules): PasswordList {
  const entries = Object.entries(users).map(([user, stored]) => ({
    user,
    stored: stored.trim(),
    location: `user ${JSON.stringify(user)}`,
  }));
  return listOf(entries, rules);
}

interface PasswordEntry {
  readonly user: string;
  readonly stored: string | undefined;
  readonly location: string;
}

function listOf(entries: readonly PasswordEntry[], rules: PasswordRules): PasswordList {
  const users = new Map<string, string>();
  const problems: string[] = [];
  for (const { user, stored, location } of entries) {
    const problem = entryProblem(user, stored, rules);
    if (problem !== undefined) problems.push(`${location}: ${problem}`);
    // As in the tools that write such files, the first entry of a user wins.
    else if (stored !== undefined && !users.has(user)) users.set(user, stored);
  }
  return { users, problems };
}

function entryProblem(user: string, stored: string | undefined, rules: PasswordRules): string | undefined {
  if (stored === undefined) return 'missing colon between user and password';
  if (user === '') return 'missing username before the colon';
  // RFC 7617 section 2: the colon ends the user.
  if (user.includes(':')) return 'a username must not contain a colon';
  const problem = passwordProblem(stored, rules);
  return problem === undefined ? undefined : `invalid password hash: ${problem}`;
}
