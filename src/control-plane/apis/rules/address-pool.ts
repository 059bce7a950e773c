import { parseIpRange } from '../../../shared/formats/network/ip-range.js';
import type { AddressPool } from '../infra/address-pool.js';
import { itemPath, type FieldProblem } from '../validation/field-problem.js';
import { problemWhen } from './rule.js';

export function* addressRanges({ spec: { addresses } }: AddressPool): Generator<FieldProblem> {
  for (const [index, text] of addresses.entries())
    yield* problemWhen(
      parseIpRange(text) === undefined,
      itemPath('spec.addresses', index),
      `must be a CIDR, an IP address, or a first-last range within one IP family, not "${text}"`,
    );
}
