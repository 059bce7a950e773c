import { gunzip, type ZlibOptions, zstdDecompress, type ZstdOptions } from 'node:zlib';

import type { FieldList } from '../../exchange/message/fields.js';

/** What a backend said, whole. */
export interface BackendResponse {
  readonly status: number;
  readonly fields: FieldList;
  readonly body: Buffer;
}

type Decoder = (
  body: Buffer,
  options: ZlibOptions & ZstdOptions,
  done: (error: Error | null, decoded: Buffer) => void,
) => void;

const DECODERS: ReadonlyMap<string, Decoder> = new Map<string, Decoder>([
  ['gzip', gunzip],
  ['x-gzip', gunzip],
  ['zstd', zstdDecompress],
]);

/** Calls back with the response as it was before it was compressed; with undefined when it cannot be read. */
export function decodeResponse(
  response: BackendResponse,
  mostBytes: number,
  done: (decoded: BackendResponse | undefined) => void,
): void {
  const coding = (response.fields.get('content-encoding') ?? 'identity').toLowerCase();
  if (coding === 'identity') {
    done(plain(response, response.body));
    return;
  }
  const decode = DECODERS.get(coding);
  if (!decode) {
    done(undefined);
    return;
  }
  decode(response.body, { maxOutputLength: mostBytes }, (error, decoded) => {
    done(error ? undefined : plain(response, decoded));
  });
}

function plain({ status, fields }: BackendResponse, body: Buffer): BackendResponse {
  const own = fields.toList();
  for (const name of ['content-encoding', 'content-length', 'etag', 'vary']) own.remove(name);
  return { status, fields: own, body };
}
