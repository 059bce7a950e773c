/** The GeoIP databases that an operator can mount, and the values that the gateway reads from them. */
export const GEO_DATABASES = ['country', 'asn'] as const;
export type GeoDatabase = (typeof GEO_DATABASES)[number];

export interface GeoField {
  readonly database: GeoDatabase;
  /** Paths into a record, separated by dots. The first that has a value is used. */
  readonly paths: readonly string[];
}

const ofCountry = (...paths: readonly string[]): GeoField => ({ database: 'country', paths });

/** MaxMind's layouts come first, then the flat layouts of other publishers. */
export const COUNTRY = ofCountry('country.iso_code', 'country_code', 'country');
export const ASN: GeoField = {
  database: 'asn',
  paths: ['autonomous_system_number', 'traits.autonomous_system_number', 'asn'],
};
/** What policies compare, and what a database must therefore have. */
export const MAIN_FIELDS: Readonly<Record<GeoDatabase, GeoField>> = { country: COUNTRY, asn: ASN };

const SHARED_BY_COUNTRY_AND_CITY = {
  country_code: COUNTRY,
  country_name: ofCountry('country.names.en'),
  country_geoname_id: ofCountry('country.geoname_id'),
  continent_code: ofCountry('continent.code', 'continent_code'),
  continent_name: ofCountry('continent.names.en'),
  continent_geoname_id: ofCountry('continent.geoname_id'),
};

/** The variables that ingress-nginx defines for its country, city and ASN databases. */
export const GEO_VARIABLES: ReadonlyMap<string, GeoField> = new Map(
  Object.entries<GeoField>({
    ...SHARED_BY_COUNTRY_AND_CITY,
    ...Object.fromEntries(
      Object.entries(SHARED_BY_COUNTRY_AND_CITY).map(([name, field]) => [`city_${name}`, field]),
    ),
    city: ofCountry('city.names.en'),
    city_geoname_id: ofCountry('city.geoname_id'),
    postal_code: ofCountry('postal.code'),
    dma_code: ofCountry('location.metro_code'),
    latitude: ofCountry('location.latitude'),
    longitude: ofCountry('location.longitude'),
    time_zone: ofCountry('location.time_zone'),
    region_code: ofCountry('subdivisions.0.iso_code'),
    region_name: ofCountry('subdivisions.0.names.en'),
    region_geoname_id: ofCountry('subdivisions.0.geoname_id'),
    subregion_code: ofCountry('subdivisions.1.iso_code'),
    subregion_name: ofCountry('subdivisions.1.names.en'),
    subregion_geoname_id: ofCountry('subdivisions.1.geoname_id'),
    asn: ASN,
    org: {
      database: 'asn',
      paths: ['autonomous_system_organization', 'traits.autonomous_system_organization', 'as_name'],
    },
  }).map(([name, field]) => [`geoip2_${name}`, field]),
);
