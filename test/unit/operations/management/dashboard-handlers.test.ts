import { expect } from 'chai';

import { dashboardHandlers } from '../../../../src/operations/management/dashboard-handlers.js';

describe('the routes of the management port', () => {
  for (const [query, status] of [
    ['', 200],
    ['?view=objects', 200],
    ['?id=HTTPRoute/shop/absent', 404],
  ] as const)
    it(`respond to "${query}" with 503 before the first configuration, and then with ${status}`, async () => {
      const statusOf = async (replica: object) => {
        const view = {
          identity: () => ({ replicas: [replica] }),
          routes: () => [],
          route: () => undefined,
          objects: () => ({}),
        };
        const handler = dashboardHandlers(view as never)['/trickster/routes']!;
        return (await handler(new URL(`http://localhost/${query}`), {})).status;
      };
      expect(await statusOf({ name: 'a', isStarting: true })).to.equal(503);
      expect(await statusOf({ name: 'a' })).to.equal(status);
    });
});
