const ADDRESS_VARIABLE = /^(?:(?:realip_)?remote_addr|the_real_ip|proxy_protocol_addr|geoip2?_\w+)$/;

/**
 * Whether the statements or maps of a compiled snippet read the client's address, so that it can change the response.
 * Header settings do not count, because they only pass the address on.
 */
export function decidesByAddress(part: unknown, isDeciding = false): boolean {
  if (typeof part !== 'object' || part === null) return false;
  return Object.entries(part).some(([key, value]: [string, unknown]) => {
    if (key === 'variable') return isDeciding && ADDRESS_VARIABLE.test(String(value));
    return decidesByAddress(
      value,
      key === 'statements' || key === 'maps' || (isDeciding && key !== 'settings'),
    );
  });
}
