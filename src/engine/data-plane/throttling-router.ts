import type { Router } from '../exchange/contracts/router.js';

const THROTTLED = { status: 503, reason: 'the namespace uses more than its share of open files' } as const;

/** Rejects the requests of some namespaces. It replaces the plain router only while there are any. */
export function throttlingRouter(router: Router, namespaces: ReadonlySet<string>): Router {
  if (namespaces.size === 0) return router;
  return {
    route: (context, head) => {
      const found = router.route(context, head);
      if (typeof found === 'number' || !namespaces.has(found.rule.namespace)) return found;
      return { ...found, rule: { ...found.rule, refusal: THROTTLED } };
    },
  };
}
