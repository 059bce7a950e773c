const views = new WeakMap<Buffer, DataView>();

/** For reading several bytes at a time. Buffers that are read into live long, and keep theirs. */
export function viewOf(bytes: Buffer): DataView {
  let view = views.get(bytes);
  if (view === undefined)
    views.set(bytes, (view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)));
  return view;
}
