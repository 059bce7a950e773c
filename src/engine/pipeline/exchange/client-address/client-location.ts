/** Where a client is, according to the operator's GeoIP databases. Controls, snippets and the log all read it here. */
import { GeoReader } from '../../../../shared/formats/network/geo-reader.js';
import { ASN, type GeoDatabase, type GeoField } from '../../../../shared/ir/geoip.js';
import { fieldValueOf } from '../message/identity-fields.js';
import type { Client } from './client.js';

/** The contents of the usable databases. All workers share that memory. */
export type GeoContents = Readonly<Partial<Record<GeoDatabase, SharedArrayBuffer>>>;

let readers: Readonly<Record<GeoDatabase, GeoReader | undefined>> = { country: undefined, asn: undefined };

/** Installs the GeoIP databases for the whole thread. */
export function useGeoContents({ country, asn }: GeoContents): void {
  readers = { country: country && new GeoReader(country), asn: asn && new GeoReader(asn) };
}

/**
 * Looks up a GeoIP field for the client IP, as a valid header value. Returns `''` if the database has no
 * value, and undefined without a usable database.
 */
export function locate({ address }: Pick<Client, 'address'>, field: GeoField): string | undefined {
  try {
    const value = readers[field.database]?.read(address, field.paths);
    return value && (fieldValueOf(field === ASN ? value.replace(/^AS/, '') : value) ?? '');
  } catch {
    // Treat a corrupt record like a missing database.
    return undefined;
  }
}
