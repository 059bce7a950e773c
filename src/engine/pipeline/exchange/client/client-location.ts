/** Where a client is, according to the operator's GeoIP databases. Controls, snippets and the log all read it here. */
import { GeoReader } from '../../../../shared/formats/network/geo-reader.js';
import { ASN, type GeoDatabase, type GeoField } from '../../../../shared/ir/geoip.js';
import { fieldValueOf } from '../message/identity-fields.js';
import type { Client } from './client.js';

/** The contents of the usable databases. All workers share that memory. */
export type GeoContents = Readonly<Partial<Record<GeoDatabase, SharedArrayBuffer>>>;

let readers: Readonly<Record<GeoDatabase, GeoReader | undefined>> = { country: undefined, asn: undefined };

/** Applies to the whole thread. */
export function useGeoContents({ country, asn }: GeoContents): void {
  readers = { country: country && new GeoReader(country), asn: asn && new GeoReader(asn) };
}

/** A value for the client IP, fit for a header. `''` if the database has none, and undefined without a usable database. */
export function locate({ address }: Pick<Client, 'address'>, field: GeoField): string | undefined {
  try {
    const value = readers[field.database]?.read(address, field.paths);
    return value && (fieldValueOf(field === ASN ? value.replace(/^AS/, '') : value) ?? '');
  } catch {
    // The record is damaged, so the location is as uncertain as without a database.
    return undefined;
  }
}
