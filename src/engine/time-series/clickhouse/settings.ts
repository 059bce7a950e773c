/** Which URL parameters and settings a cached query may have. Any other may change a result in ways that are not known. */
import { NotSplittable } from '../syntax/statement-tokens.js';

export type Setting = readonly [name: string, value: string];

const names = (list: string): ReadonlySet<string> => new Set(list.split(/\s+/));

/** They may change a result, but each bucket stays independent of the window. */
const KEYED_SETTINGS = names(
  `add_http_cors_header allow_experimental_analyzer cast_string_to_dynamic_use_inference date_time_input_format
  date_time_output_format enable_analyzer enable_http_compression final max_execution_time max_memory_usage
  output_format_json_escape_forward_slashes output_format_json_named_tuples_as_objects
  output_format_json_quote_64bit_floats output_format_json_quote_64bit_integers output_format_json_quote_decimals
  output_format_json_quote_denormals output_format_native_write_json_as_string readonly session_timezone
  skip_unavailable_shards`,
);
/** They have no effect on a result. */
const HARMLESS_SETTINGS = names(
  `cancel_http_readonly_queries_on_client_close http_headers_progress_interval_ms http_zlib_compression_level
  log_comment max_threads priority send_progress_in_http_headers`,
);
const KEYED_PARAMETERS = names(
  'client_protocol_version database default_format password quota_key user wait_end_of_query',
);
export const SESSION_PARAMETERS = names('session_id session_check session_timeout');

export interface Settings {
  /** Part of the cache key. */
  readonly keyed: readonly Setting[];
  /** Sent with each subquery. */
  readonly sent: readonly Setting[];
}

/** @throws NotSplittable */
export function urlSettings(parameters: URLSearchParams): Settings {
  // ClickHouse runs only one query at a time for each query ID and each session.
  const settings = [...parameters].filter(
    ([name]) => name !== 'query' && name !== 'query_id' && !SESSION_PARAMETERS.has(name),
  );
  return classify(settings, 'parameter', (name) => KEYED_SETTINGS.has(name) || KEYED_PARAMETERS.has(name));
}

/** @throws NotSplittable */
export function clauseSettings(settings: readonly Setting[]): Settings {
  return classify(settings, 'setting', (name) => KEYED_SETTINGS.has(name));
}

function classify(settings: readonly Setting[], kind: string, isKeyed: (name: string) => boolean): Settings {
  const seen = new Set<string>();
  for (const [name] of settings) {
    if (seen.has(name) || !(isKeyed(name) || HARMLESS_SETTINGS.has(name)))
      throw new NotSplittable(`${kind}-${name}`);
    seen.add(name);
  }
  return {
    keyed: settings.filter(([name]) => isKeyed(name)).sort(),
    // A result that lacks a shard must not be stored. If the subquery fails, the client's own query is sent.
    sent: settings.map(([name, value]) => [name, name === 'skip_unavailable_shards' ? '0' : value]),
  };
}
