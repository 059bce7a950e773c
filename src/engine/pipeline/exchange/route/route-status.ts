/** No virtual host or rule matches. */
export const NO_ROUTE = 404;

/** SNI and the request's authority select different virtual hosts (RFC 9110 section 15.5.20). */
export const MISDIRECTED = 421;
