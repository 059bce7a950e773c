// The parameter has one redirect in each line: the old path, a space, and the new location.
const table = new Map<string, string>();
for (const line of parameters.redirects.trim().split('\n')) {
  const [from, to] = line.trim().split(/\s+/);
  table.set(from, to);
}

export function onRequest({ url }: FilterRequest): Response | undefined {
  const location = table.get(url.pathname);
  return location === undefined ? undefined : Response.redirect(location + url.search, 301);
}
