import { gunzip, type ZlibOptions, zstdDecompress, type ZstdOptions } from 'node:zlib';

import type { FieldList } from '../../exchange/message/fields.js';

/** What a backend said, whole. */
export interface BackendAnswer {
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

/** Calls back with the answer as it was before it was compressed; with undefined when it cannot be read. */
export function decodeAnswer(
  answer: BackendAnswer,
  mostBytes: number,
  done: (decoded: BackendAnswer | undefined) => void,
): void {
  const coding = (answer.fields.get('content-encoding') ?? 'identity').toLowerCase();
  if (coding === 'identity') {
    done(plain(answer, answer.body));
    return;
  }
  const decode = DECODERS.get(coding);
  if (!decode) {
    done(undefined);
    return;
  }
  decode(answer.body, { maxOutputLength: mostBytes }, (error, decoded) => {
    done(error ? undefined : plain(answer, decoded));
  });
}

function plain({ status, fields }: BackendAnswer, body: Buffer): BackendAnswer {
  const own = fields.toList();
  for (const name of ['content-encoding', 'content-length', 'etag', 'vary']) own.remove(name);
  return { status, fields: own, body };
}
