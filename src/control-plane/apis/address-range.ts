const OCTET = '(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])';
const IPV4 = `${OCTET}([.]${OCTET}){3}`;
const IPV6 = '[0-9a-fA-F]*:[0-9a-fA-F:.]+';
const IPV4_PREFIX = '/(3[0-2]|[12]?[0-9])';
const IPV6_PREFIX = '/(12[0-8]|1[01][0-9]|[1-9]?[0-9])';

// CEL has functions for addresses, but from Kubernetes 1.31 on only.

/** For CEL: a CIDR, an address or a range `first-last` of one family. */
export const ADDRESS_RANGE = [`${IPV4}(${IPV4_PREFIX}|-${IPV4})?`, `${IPV6}(${IPV6_PREFIX}|-${IPV6})?`].join(
  '|',
);

/** For CEL: a CIDR or an address. */
export const NETWORK = `${IPV4}(${IPV4_PREFIX})?|${IPV6}(${IPV6_PREFIX})?`;
