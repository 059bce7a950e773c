import type { ZlibOptions, ZstdOptions } from 'node:zlib';

/** What a synchronous function of zlib returns with the option `info`. */
interface ZlibResult {
  readonly buffer: Buffer;
  readonly engine: { _outBuffer?: Buffer | undefined };
}

/**
 * Calls a synchronous function of zlib. Node keeps the engine of each call until the next full garbage collection, and with
 * it the slab of the Buffer pool that holds the output. A few dashboard refreshes would cause such a collection.
 */
export function zlibOutput<Options extends ZlibOptions | ZstdOptions>(
  transform: (input: Buffer, options: Options) => unknown,
  input: Buffer,
  options: Options,
): Buffer {
  const { buffer, engine } = transform(input, { ...options, info: true }) as ZlibResult;
  engine._outBuffer = undefined;
  return buffer;
}
