import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

/** The keys of `kubernetes` that serve a new route at once. Another build may be older than the key, and reject it. */
export function noSettleTime(dist?: string): object {
  const schema = dist === undefined ? undefined : path.join(dist, 'src/options/sections/kubernetes.js');
  const isOlder =
    schema !== undefined && existsSync(schema) && !readFileSync(schema, 'utf8').includes('settle_time');
  return isOlder ? {} : { settle_time: '0s' };
}
