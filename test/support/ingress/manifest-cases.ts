import type { TestRequest } from '../send-request.js';

/** A request and what comes of it, as a comment above a manifest says it. */
export interface ManifestCase {
  readonly line: string;
  readonly host: string;
  readonly path: string;
  readonly sending: TestRequest;
  readonly status: number;
  /** For redirects. */
  readonly location?: string;
  /** The Service that responds, and the path that it receives. */
  readonly servedBy?: string;
  readonly responseHeaders: Headers;
  /** What the Service gets. */
  readonly requestHeaders: Headers;
}

type Headers = Readonly<Record<string, string>>;

const CASE =
  /^# (?<method>[A-Z]+) (?<url>http\S+)(?<sent>(?: \([^)]*\))*)(?: \{(?<size>\d+)\})? -> (?<status>\d{3})(?: (?<target>[^([]+?))?(?<got>(?: \([^)]*\))*)(?<seen>(?: \[[^\]]*\])*)$/;

/**
 * Lines such as `# GET https://host/path (sent: header) {bytes of the body} -> 200 service /path (got: header) [seen: header]`,
 * the last one being a header that the Service gets.
 */
export function readCases(manifest: string): readonly ManifestCase[] {
  return manifest
    .split('\n')
    .filter((line) => line.includes(' -> '))
    .map((line) => {
      const { groups } = CASE.exec(line) ?? {};
      if (!groups) throw new Error(`not a case: ${line}`);
      const { method = '', url = '', status = '', target, size } = groups;
      const { protocol, hostname, pathname, search, username, password } = new URL(url);
      const isRedirect = target?.startsWith('http') ?? false;
      return {
        line: line.slice(2),
        host: hostname,
        path: `${pathname}${search}`,
        sending: {
          method,
          isSecure: protocol === 'https:',
          headers: {
            ...headersIn(groups['sent']),
            ...(username !== '' && { authorization: `Basic ${btoa(`${username}:${password}`)}` }),
          },
          ...(size !== undefined && { body: Buffer.alloc(Number(size), 'x') }),
        },
        status: Number(status),
        ...(target !== undefined && (isRedirect ? { location: target } : { servedBy: target })),
        responseHeaders: headersIn(groups['got']),
        requestHeaders: headersIn(groups['seen']),
      };
    });
}

function headersIn(text = ''): Headers {
  return Object.fromEntries(
    [...text.matchAll(/[([]([^:]+): ([^)\]]*)[)\]]/g)].map(([, name = '', value = '']) => [name, value]),
  );
}
