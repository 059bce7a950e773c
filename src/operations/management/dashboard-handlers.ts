import { MAX_PROBLEMS, type Overview, type Problem } from './api/overview.js';
import type { RelatedObjects, RouteDetail, RouteSummary } from './api/routes.js';
import type { TrafficReport, TrafficSample } from './api/traffic.js';
import { compactJson, type Handler } from './management-server.js';

export interface DashboardView {
  identity(): Pick<Overview, 'scope' | 'replicas' | 'revision' | 'atMs' | 'hasFirewall'>;
  problems(): readonly Problem[];
  samples(sinceMs: number): readonly TrafficSample[];
  traffic(): TrafficReport;
  routes(): readonly RouteSummary[];
  route(id: string): RouteDetail | undefined;
  objects(): RelatedObjects;
}

/** The JSON that the dashboard and the `status` command read. */
export function dashboardHandlers(view: DashboardView): Record<string, Handler> {
  return {
    '/trickster/overview': ({ searchParams }) => {
      const since = Number(searchParams.get('since'));
      if (Number.isNaN(since))
        return { status: 400, body: 'The parameter since must be a time in milliseconds.\n' };
      const problems = view.problems();
      return compactJson({
        ...view.identity(),
        problems: problems.slice(0, MAX_PROBLEMS),
        problemCount: problems.length,
        samples: view.samples(since),
      } satisfies Overview);
    },
    '/trickster/traffic': () => compactJson(view.traffic()),
    '/trickster/routes': ({ searchParams }) => {
      // An empty list would say that there are no routes.
      if (view.identity().replicas.some(({ isStarting }) => isStarting))
        return { status: 503, body: 'not programmed\n' };
      if (searchParams.get('view') === 'objects') return compactJson(view.objects());
      const id = searchParams.get('id');
      const found = id === null ? view.routes() : view.route(id);
      return found
        ? compactJson(found)
        : {
            status: 404,
            body: 'The gateway does not serve this route. It does not exist, or it belongs to another controller.\n',
          };
    },
  };
}
