export function onRequest(request: FilterRequest): void {
  const agent = request.headers.get('user-agent') ?? '';
  const device = /iPad|Tablet/.test(agent) ? 'tablet' : /Mobi/.test(agent) ? 'mobile' : 'desktop';
  request.headers.set('x-device', device);
  request.cache.addKey(device);
}

export function onResponse(response: FilterResponse): void {
  // For the caches behind the gateway, which do not know the class.
  response.headers.append('vary', 'User-Agent');
}
