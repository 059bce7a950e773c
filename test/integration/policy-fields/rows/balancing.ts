import { setTimeout as wait } from 'node:timers/promises';

import type { FieldRows } from '../../../support/policy-fields/field-row.js';
import type { Visitor } from '../../../support/policy-fields/visitor.js';

/** How many endpoints get the requests of these users. */
async function endpointsFor(visitor: Visitor, users: readonly string[]): Promise<number> {
  for (const user of users) await visitor.sendRequest('/', { headers: { 'x-user': user } });
  return visitor.backends.filter(({ requests }) => requests.length > 0).length;
}

const TWENTY = Array.from({ length: 20 }, (_, index) => `user-${String(index)}`);

const byUser = 'handler: proxy, loadBalancing: hrw, loadBalancingKey: "header:X-User"';

async function sessionCookie(visitor: Visitor): Promise<string> {
  const { headers } = await visitor.sendRequest();
  return (headers['set-cookie'] ?? []).join();
}

/** Whether a session that began a little more than a second ago still counts; a new one begins with another cookie. */
async function isKeptAfterASecond(visitor: Visitor): Promise<boolean> {
  const [cookie = ''] = (await sessionCookie(visitor)).split(';', 1);
  await wait(1_100);
  const { headers } = await visitor.sendRequest('/', { headers: { cookie } });
  return headers['set-cookie'] === undefined;
}

/** Which endpoint of a Service gets a request. */
export const BALANCING_FIELDS: FieldRows = {
  loadBalancing: {
    policy: byUser,
    instead: 'handler: proxy, loadBalancing: rr',
    endpoints: 3,
    look: (visitor) => endpointsFor(visitor, ['anna', 'anna', 'anna']),
    sees: 1,
    otherwise: 3,
  },
  loadBalancingKey: {
    policy: byUser,
    instead: 'handler: proxy, loadBalancing: hrw',
    endpoints: 3,
    look: async (visitor) => (await endpointsFor(visitor, TWENTY)) > 1,
    sees: true,
    otherwise: false,
  },
  healthMode: {
    policy: 'healthMode: probe',
    look: async (visitor) => {
      await visitor.sendRequest();
      return visitor.fetches > 1;
    },
    sees: true,
    otherwise: false,
  },
  sticky: {
    policy: 'handler: proxy, sticky: cookie',
    endpoints: 2,
    look: async (visitor) => (await sessionCookie(visitor)) !== '',
    sees: true,
    otherwise: false,
  },
  stickyKey: {
    policy: 'handler: proxy, sticky: cookie, stickyKey: till',
    instead: 'handler: proxy, sticky: cookie',
    endpoints: 2,
    look: async (visitor) => (await sessionCookie(visitor)).startsWith('till='),
    sees: true,
    otherwise: false,
  },
  stickyTTL: {
    policy: 'handler: proxy, sticky: cookie, stickyTTL: 1s',
    instead: 'handler: proxy, sticky: cookie',
    endpoints: 2,
    look: isKeptAfterASecond,
    sees: false,
    otherwise: true,
  },
  stickyIdle: {
    policy: 'handler: proxy, sticky: cookie, stickyIdle: 1s',
    instead: 'handler: proxy, sticky: cookie',
    endpoints: 2,
    look: isKeptAfterASecond,
    sees: false,
    otherwise: true,
  },
};
