/** The users of one realm in the lines `user:realm:hash` of an htdigest file; the first line of a user counts. */
export function parseHtdigest(text: string, realm: string): ReadonlyMap<string, string> {
  const users = new Map<string, string>();
  for (const line of text.split('\n')) {
    const [, user = '', ofLine, hash = ''] = /^([^:#][^:]*):(.*):([0-9a-f]{32})$/i.exec(line.trim()) ?? [];
    if (ofLine === realm && !users.has(user)) users.set(user, hash.toLowerCase());
  }
  return users;
}
