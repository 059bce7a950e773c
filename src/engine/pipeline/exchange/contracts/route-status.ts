/** No virtual host or rule matches. */
export const NO_ROUTE = 404;

/** The server that SNI chose is not the one that the authority chooses (RFC 9110 section 15.5.20). */
export const MISDIRECTED = 421;
