import { KB, MB, type Scenario } from '../scenario.js';

/** nginx compresses at the gateway's levels. Debian has no zstd module, so its gzip stands in. */
const PEERS = {
  gzip: 'gzip on; gzip_comp_level 1; gzip_proxied any; gzip_vary on;',
  br: 'brotli on; brotli_comp_level 2; gzip_vary on;',
};

function compression(
  name: string,
  coding: 'gzip' | 'br' | 'zstd',
  rest: Pick<Scenario, 'title'> & Partial<Scenario>,
): Scenario {
  const peerCoding = coding === 'zstd' ? 'gzip' : coding;
  return {
    name,
    sizes: [4 * KB, 60 * KB],
    policy: { compression: { codings: [coding] } },
    expected: { contentEncoding: coding },
    peerExpected: { contentEncoding: peerCoding },
    nginx: { location: PEERS[peerCoding] },
    ...rest,
  };
}

const STREAMED = { sizes: [60 * KB, MB], request: { kind: 'chunks' } } as const;

export const COMPRESSION: readonly Scenario[] = [
  compression('gzip', 'gzip', { title: 'gzip, whole bodies' }),
  compression('gzip-streamed', 'gzip', { title: 'gzip, in chunks', ...STREAMED }),
  compression('brotli', 'br', { title: 'Brotli, whole bodies' }),
  compression('brotli-streamed', 'br', { title: 'Brotli, in chunks', ...STREAMED }),
  compression('zstd', 'zstd', { title: "zstd, whole bodies; nginx's are gzip" }),
  compression('zstd-streamed', 'zstd', { title: "zstd, in chunks; nginx's are gzip", ...STREAMED }),
];
