export function onRequest({ headers, cache }: FilterRequest): void {
  // List every header that identifies a client.
  if (headers.has('cookie') || headers.has('authorization') || headers.has('x-api-key')) cache.bypass();
}

export function onBackendResponse({ status, headers, cache }: BackendResponse): void {
  if (status !== 200) return;
  const type = headers.get('content-type') ?? '';
  if (/^(image|font)\//.test(type)) {
    cache.setTtl(86_400);
    cache.addTag('assets');
  } else if (type.startsWith('text/html')) cache.setTtl(60);
}
