import { globalAgent } from 'node:https';

import { Agent, type Dispatcher, EnvHttpProxyAgent } from 'undici';

/** Connects to the CA directly, or through the proxy of `NODE_USE_ENV_PROXY` or `--use-env-proxy`. */
export function createDispatcher(ca: string | undefined): Dispatcher {
  const options = { connect: { ca } };
  return globalAgent.options.proxyEnv ? new EnvHttpProxyAgent(options) : new Agent(options);
}
