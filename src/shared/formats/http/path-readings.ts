import { mergeSlashes, resolveDotSegments } from './paths.js';

/** Whether backends may read a normalised request target as another path than the one that is matched. */
export function isAmbiguous(target: string, queryStart: number): boolean {
  return (
    occursBefore(target, '%', queryStart) ||
    occursBefore(target, ';', queryStart) ||
    occursBefore(target, '//', queryStart)
  );
}

function occursBefore(target: string, text: string, end: number): boolean {
  const at = target.indexOf(text);
  return at >= 0 && at < end;
}

/**
 * The paths that backends may interpret a path as: at most 40, typically two. Backends differ in four ways,
 * which combine freely. Servlet containers drop `;parameters`, Windows treats `\` as `/`, and most servers
 * merge slashes and resolve dot segments.
 */
export function readingsOf(path: string): readonly string[] {
  const merged = distinct(segmentedReadings(path).flatMap((one) => [one, mergeSlashes(one)]));
  const resolved = merged.map(resolveDotSegments);
  return distinct([...merged, ...resolved, ...resolved.map(mergeSlashes)]);
}

/** Whether a backend may find a `..` segment in the path of a normalised request target. */
export function hidesParentSegment(target: string): boolean {
  if (!target.includes('..')) return false;
  const [path = ''] = target.split('?', 1);
  return segmentedReadings(path).some((one) => one.split('/').includes('..'));
}

/**
 * Whether a rewrite has created a `..` segment, as `/public/$1` does when `/api/?(.*)` matches `/api../admin`. The guards
 * have not seen such a segment. `sources` are the request's path and the configured texts, whose own segments do not count.
 */
export function createsParentSegment(rewritten: string, sources: readonly string[]): boolean {
  const count = countParentSegments(rewritten);
  return count > 0 && count > sources.reduce((sum, source) => sum + countParentSegments(source), 0);
}

function countParentSegments(target: string): number {
  if (!target.includes('..') && !target.includes('%')) return 0;
  const segments = decodedPath(target.split('?', 1).join()).split(/[/\\]/);
  return segments.filter((segment) => segment === '..' || segment.startsWith('..;')).length;
}

function segmentedReadings(path: string): readonly string[] {
  const decoded = decodedPath(path);
  const paths = distinct([decoded, withoutParameters(decoded), decodedPath(withoutParameters(path))]);
  if (!decoded.includes('\\')) return paths;
  // A backslash ends a parameter only if the backend converts it first.
  return distinct([
    ...paths.flatMap((one) => [one, withSlashes(one)]),
    withoutParameters(withSlashes(decoded)),
    decodedPath(withoutParameters(withSlashes(path))),
  ]);
}

function withSlashes(path: string): string {
  return path.replace(/\\|%5c/gi, '/');
}

/** Decoding these would change what follows: an escape, the query or a fragment. */
const DELIMITERS = '%?#';

/** One spelling for all paths that decode to the same bytes: visible ASCII is literal, and other escapes are in upper case. */
export function decodedPath(path: string): string {
  return path.replace(/%[0-9a-f]{2}/gi, (escape) => {
    const code = parseInt(escape.slice(1), 16);
    const character = String.fromCharCode(code);
    return code > 0x20 && code < 0x7f && !DELIMITERS.includes(character) ? character : escape.toUpperCase();
  });
}

/** Letters outside ASCII are decoded, because ASP.NET and Windows ignore their case too. */
export function foldCase(path: string): string {
  const lower = path.toLowerCase();
  if (!lower.includes('%')) return lower;
  return lower.replace(/(?:%[89a-f][\da-f])+/g, (escapes) =>
    Buffer.from(escapes.replaceAll('%', ''), 'hex').toString().toUpperCase().toLowerCase(),
  );
}

/** The path by which nginx selects a location. Characters that a path cannot hold literally stay escaped. */
export function nginxPathOf(path: string): string {
  const decoded = path.replace(/%(?:2[146-9a-cf]|3[abd]|40)/gi, (escape) => decodeURIComponent(escape));
  return resolveDotSegments(mergeSlashes(decoded));
}

function withoutParameters(path: string): string {
  return path.replace(/;[^/]*/g, '');
}

function distinct(paths: readonly string[]): readonly string[] {
  return [...new Set(paths)];
}
