import type { ClientProtocol } from './client-protocols.js';
import { Http3Agent } from './engine/http3-agent.js';

/** Sends one GET request to the site of `siteOn` and returns the status. */
export async function getStatus(
  protocol: ClientProtocol,
  port: number,
  path: string,
  headers: Readonly<Record<string, string>> = {},
): Promise<number> {
  if (protocol === 'TCP') {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, { headers });
    await response.arrayBuffer();
    return response.status;
  }
  const agent = new Http3Agent(port);
  try {
    return (await agent.send({ host: 'site.test', path, headers })).status;
  } finally {
    await agent.close();
  }
}
