import { globSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from './paths.js';

/** The cache size of every contender in the `site` scenarios. */
export const SITE_CACHE_MIB = 128;

/** Writes the text that the origin serves. The manual is used because it compresses like real pages do. */
export function writeSiteText(directory: string): string {
  const file = path.join(directory, 'site.txt');
  const pages = globSync(path.join(ROOT, 'docs/**/*.md')).toSorted();
  writeFileSync(file, Buffer.concat(pages.map((page) => readFileSync(page))));
  return file;
}

/** The number of requests that have reached an origin so far. */
export async function originRequests(port: number): Promise<number> {
  const response = await fetch(`http://127.0.0.1:${port}/site-requests`);
  return Number(await response.text());
}
