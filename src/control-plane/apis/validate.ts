import { DEFINITIONS, type Kind } from './kinds.js';
import type { ObjectsByKind } from './objects.js';
import type { Parser, ParseResult } from './parser.js';

/*
 * Validates all external input. In: parsed JSON or YAML. Out: an object of a known kind, with
 * the fields that are read and all defaults, or what is wrong with it. Nothing is typed here by assertion.
 */

/** Where an object comes from decides how it is checked. */
export type Strictness =
  /** The API server has validated it, maybe by another version: bounds are not repeated, unknown fields are reported. */
  | 'tolerant'
  /** A person has written it: checked as the API server would, CEL rules included; unknown fields are errors. */
  | 'strict';

const PARSERS: { readonly [K in Kind]: { readonly parser: Parser<ObjectsByKind[K]> } } = DEFINITIONS;

/**
 * Parses an object of a kind. Defaults are filled in and unused fields are dropped, so two results are deeply
 * equal exactly when nothing relevant changed (then keep the older one: {@link shareStructure}). Values of
 * Secrets never appear in a problem.
 */
export function parseObject<K extends Kind>(
  kind: K,
  raw: unknown,
  strictness: Strictness = 'tolerant',
): ParseResult<ObjectsByKind[K]> {
  const { parser } = PARSERS[kind];
  return strictness === 'strict' ? parser.parseStrictly(raw) : parser.parse(raw);
}
