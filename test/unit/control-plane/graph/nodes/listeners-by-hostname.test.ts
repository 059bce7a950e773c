import { expect } from 'chai';
import * as fc from 'fast-check';

import type { ListenerNode } from '../../../../../src/control-plane/graph/nodes/listener-node.js';
import { listenersFor } from '../../../../../src/control-plane/graph/nodes/attachment.js';
import {
  intersectHostnames,
  normalizeHostname,
} from '../../../../../src/control-plane/graph/references/hostname.js';

describe('listenersFor', () => {
  it('leaves out none of many listeners that has a host in common with the route', async () => {
    const hostname = fc.constantFrom('', '*.test', '*.a.test', 'a.test', 'b.a.test', 'c.test');
    const written = fc.constantFrom('*.test', '*', 'A.test', 'b.a.test', 'd.c.test');
    await fc.assert(
      fc.property(
        fc.array(hostname, { minLength: 20, maxLength: 30 }),
        fc.option(fc.array(written, { maxLength: 3 }), { nil: undefined }),
        (ofListeners, ofRoute) => {
          // Nothing else of a listener is read.
          const listeners = ofListeners.map((one) => ({ hostname: one }) as ListenerNode);
          const near = listenersFor(ofRoute, listeners);
          const wanted = ofRoute && ofRoute.length > 0 ? ofRoute.map(normalizeHostname) : [''];
          const meets = (listener: ListenerNode): boolean =>
            wanted.some((one) => intersectHostnames(one, listener.hostname) !== undefined);
          expect(near.filter(meets)).to.deep.equal(listeners.filter(meets));
        },
      ),
    );
  });
});
