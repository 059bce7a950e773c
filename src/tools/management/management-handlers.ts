import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { HeldStatus } from '../../control-plane/status/status-store.js';
import { certificateInventory } from './certificate-inventory.js';
import { type Handler, json } from './management-server.js';
import type { Readiness } from './readiness.js';
import { redactConfiguration } from './redact-configuration.js';
import { printedConfiguration } from '../../shared/ir/printed-configuration.js';

/** The data that the management port shows, read on each request. */
export interface ManagementView {
  readonly readiness: Readiness;
  /** Why the process should be restarted; undefined while it is alive. */
  livenessProblem(): string | undefined;
  configuration(): ProxyConfiguration | undefined;
  statuses(): readonly HeldStatus[];
  /** What is wrong with the input beyond what a status says, for example files that cannot be read. */
  problems(): readonly string[];
  /** What would be done with a request; undefined before the first configuration. */
  explain(request: { method: string; url: URL; headers: readonly string[] }): object | undefined;
}

/** Paths of the management port; names are Trickster's where it has them. */
export function managementHandlers(view: ManagementView): Record<string, Handler> {
  return {
    '/trickster/ping': () => {
      const problem = view.livenessProblem();
      return problem === undefined ? { status: 200, body: 'pong\n' } : { status: 503, body: `${problem}\n` };
    },
    '/trickster/ready': () => ({
      status: view.readiness.ready ? 200 : 503,
      body: `${view.readiness.state}\n`,
    }),
    '/trickster/config': () => {
      const configuration = view.configuration();
      // Private keys print themselves as "redacted".
      return configuration
        ? json(redactConfiguration(printedConfiguration(configuration)))
        : { status: 503, body: 'not programmed\n' };
    },
    '/trickster/certificates': () => {
      const configuration = view.configuration();
      return configuration
        ? json(certificateInventory(configuration))
        : { status: 503, body: 'not programmed\n' };
    },
    '/trickster/status': () => json(view.statuses()),
    '/trickster/explain': ({ searchParams }) => {
      const url = searchParams.get('url') ?? '';
      if (!URL.canParse(url)) return { status: 400, body: 'the url parameter must be an absolute URL\n' };
      const explained = view.explain({
        method: searchParams.get('method') ?? 'GET',
        url: new URL(url),
        headers: searchParams.getAll('header'),
      });
      return explained ? json(explained) : { status: 503, body: 'not programmed\n' };
    },
    '/trickster/problems': () => json(view.problems()),
  };
}
