import { duration, edits, field, type SettingField } from './setting-field.js';

/** The fields of a policy that apply with or without caching, and also to gRPC. */
export const FORWARDING_FIELDS: readonly SettingField[] = [
  field(
    'timeout',
    ({ timeout }) => timeout,
    duration((timeoutMs) => ({ timeoutMs })),
  ),
  field(
    'requestHeaders',
    (spec) => spec.requestHeaders,
    edits((requestHeaders) => ({ requestHeaders })),
  ),
  field(
    'responseHeaders',
    (spec) => spec.responseHeaders,
    edits((responseHeaders) => ({ responseHeaders })),
  ),
  field(
    'cors.mode',
    ({ cors }) => cors?.mode,
    (corsMode) => ({ corsMode }),
  ),
  field(
    'cors.headers',
    ({ cors }) => cors?.headers,
    edits((corsHeaders) => ({ corsHeaders })),
  ),
];
