const views = new WeakMap<Buffer, DataView>();

/** Returns a view for reading several bytes at a time. Read buffers are long-lived, so their views are cached. */
export function viewOf(bytes: Buffer): DataView {
  let view = views.get(bytes);
  if (view === undefined)
    views.set(bytes, (view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)));
  return view;
}
