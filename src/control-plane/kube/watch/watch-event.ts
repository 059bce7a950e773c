import { isRecord } from '../../../shared/util/is-record.js';
import { numberAt, textAt, type JsonObject } from '../client/json.js';
import { refusal, WatchBrokenError } from '../client/kube-api-error.js';

export type WatchEvent =
  | { readonly type: 'added' | 'modified' | 'deleted'; readonly object: JsonObject; readonly version: string }
  | { readonly type: 'bookmark'; readonly version: string };

const TYPES: Readonly<Record<string, WatchEvent['type']>> = {
  ADDED: 'added',
  MODIFIED: 'modified',
  DELETED: 'deleted',
  BOOKMARK: 'bookmark',
};

/**
 * Parses one line of a watch stream. Throws a WatchBrokenError for a malformed line, and the API error for an
 * ERROR event (410 if the resourceVersion has expired).
 */
export function parseWatchEvent(line: string): WatchEvent {
  const event = parse(line);
  const object = event['object'];
  if (event['type'] === 'ERROR') {
    const code = numberAt(object, 'code') ?? 0;
    if (code === 410) throw refusal('watch', code, object);
    throw new WatchBrokenError(
      'error-event',
      `the watch reported: ${textAt(object, 'message') ?? `code ${code}`}`,
    );
  }

  const type = TYPES[String(event['type'])];
  const version = textAt(object, 'metadata', 'resourceVersion');
  if (type === undefined || version === undefined || !isRecord(object)) {
    throw new WatchBrokenError('malformed', 'the watch sent a line that is not an event');
  }
  return type === 'bookmark' ? { type, version } : { type, object, version };
}

function parse(line: string): JsonObject {
  try {
    const value: unknown = JSON.parse(line);
    if (isRecord(value)) return value;
  } catch {
    // Reported below. The line may contain a secret, so it is not quoted.
  }
  throw new WatchBrokenError('malformed', 'the watch sent a line that is not a JSON object');
}
