import { Type } from '@sinclair/typebox';

import { section, value } from '../../shared/formats/options/fields.js';
import { readName } from '../../shared/formats/options/readers.js';
import type { GeoDatabase } from '../../shared/ir/geoip.js';

/** The file of each database. */
export type GeoOptions = Readonly<Partial<Record<GeoDatabase, string>>>;

const file = (contents: string) =>
  Type.Optional(
    value(readName, {
      meaning: `An MMDB file with ${contents}, for [GeoIP](../guides/geoip.md). Reloaded when it changes.`,
    }),
  );

export const geoipSection = section(
  { country_database: file('countries or cities'), asn_database: file('autonomous systems') },
  ({ country_database: country, asn_database: asn }): GeoOptions => ({
    ...(country !== undefined && { country }),
    ...(asn !== undefined && { asn }),
  }),
);
