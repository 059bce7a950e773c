import { Type } from '@sinclair/typebox';

import { size } from '../../control-plane/apis/policy/cache-policy-parts.js';
import { problemWhen } from '../../control-plane/apis/rules/rule.js';
import { section, value } from '../../shared/formats/options/fields.js';
import { sizeFrom } from '../../shared/formats/options/readers.js';
import { parseSize } from '../../shared/util/text/size.js';
import { configSection, defineControl, policyField } from '../control-definition.js';
import type { ResponseRate } from './config.js';

/** The settings of a bandwidth limit, from a policy or from the configuration file: sizes, or numbers of bytes. */
interface ResponseRateInput {
  readonly maxPerSecond: string | number;
  readonly after?: string | number;
}

function toResponseRate(key: string, { maxPerSecond, after = 0 }: ResponseRateInput): ResponseRate {
  return { key, type: 'response-rate', bytesPerSecond: bytesOf(maxPerSecond), afterBytes: bytesOf(after) };
}

function bytesOf(size: string | number): number {
  return typeof size === 'number' ? size : (parseSize(size) ?? 0);
}

const policySchema = Type.Optional(
  Type.Object(
    {
      maxPerSecond: Type.Optional(size('The maximum body bytes per second, at least 1Ki.'), false),
      after: size('The number of bytes sent before throttling starts. Defaults to 0.'),
    },
    { description: 'Limits the bandwidth of each response.' },
  ),
);

const responseRateSection = section(
  {
    max_per_second: value(sizeFrom(1024), {
      meaning: 'The maximum body bytes per second for each response, at least 1Ki.',
    }),
    after: value(sizeFrom(0), { default: 0, meaning: 'The number of bytes sent before throttling starts.' }),
  },
  ({ max_per_second: maxPerSecond, after }): ResponseRateInput => ({ maxPerSecond, after }),
);

/** Limits the bandwidth of each response. */
export const responseRate = defineControl({
  stage: 'access',
  types: {
    'response-rate': {
      title: 'bandwidth limit',
      role: 'edit',
      affectsCache: false,
      isSelfContained: () => true,
      protects: () => false,
    },
  },
  policy: policyField({
    field: 'responseRate',
    schema: policySchema,
    publicFields: [/^responseRate\./],
    problems: ({ maxPerSecond }) =>
      problemWhen(bytesOf(maxPerSecond) < 1024, 'spec.responseRate.maxPerSecond', 'must be at least 1Ki'),
    build: (settings, { id }) => [toResponseRate(`response-rate/${id}`, settings)],
  }),
  config: configSection({
    section: 'response_rates',
    entry: responseRateSection,
    parameter: {
      name: 'response_rate_name',
      field: 'responseRateName',
      meaning: 'The bandwidth limit for each response, on all routes of the class.',
    },
    build: (entry, { key }) => toResponseRate(key, entry),
  }),
});
