export function onRequest({ method, url }: FilterRequest): Response | undefined {
  if (method !== 'GET' && method !== 'HEAD') return new Response('The link is read-only.\n', { status: 403 });
  const expires = url.searchParams.get('expires') ?? '';
  const expected = crypto.hmacSha256(secrets.key, `${url.pathname}\n${expires}`, 'base64url');
  const signature = url.searchParams.get('signature') ?? '';
  if (url.searchParams.size !== 2 || !crypto.timingSafeEqual(signature, expected))
    return new Response('The signature is invalid.\n', { status: 403 });
  if (!(Number(expires) * 1000 > Date.now())) return new Response('The link has expired.\n', { status: 410 });
  return undefined;
}
