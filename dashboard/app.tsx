import type { VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';

import { countText } from '../src/operations/management/api/format.js';
import type { Overview } from '../src/operations/management/api/overview.js';
import { FreshnessNotice, isStarting } from './components/freshness-notice.js';
import { Empty, TokenForm } from './components/parts.js';
import { ProblemList } from './components/problem-list.js';
import { Generation, type LoadState, usePageState } from './data/freshness.js';
import { type Location, useLocation } from './data/location.js';
import { type Theme, useTheme } from './data/theme.js';
import { type Observation, useObservation } from './data/use-observation.js';
import { useOverview } from './data/use-overview.js';
import { type TrafficById, useTraffic } from './data/use-traffic.js';
import { AdviceView } from './views/advice.js';
import { CacheView } from './views/cache.js';
import { CertificatesView } from './views/certificates.js';
import { DetectionsView } from './views/detections.js';
import { ExplainView } from './views/explain.js';
import { FirewallView } from './views/firewall.js';
import { ObjectsView } from './views/objects.js';
import { OverviewView } from './views/overview.js';
import { RouteView } from './views/route.js';
import { RoutesView } from './views/routes.js';
import { TailView } from './views/tail.js';

const VIEWS = new Map([
  ['', 'Overview'],
  ['routes', 'Routes'],
  ['gateways', 'Gateways'],
  ['backends', 'Backends'],
  ['policies', 'Policies'],
  ['cache', 'Cache'],
  ['advice', 'Advice'],
  ['firewall', 'Firewall'],
  ['detections', 'Detections'],
  ['certificates', 'Certificates'],
  ['explain', 'Explain'],
  ['tail', 'Live tail'],
]);

export function App(): VNode {
  const location = useLocation();
  const [theme, toggleTheme] = useTheme();
  const { data: overview, error } = useOverview();
  const isLocked = error?.status === 401 || error?.status === 403;
  const loads = usePageState();
  // A proxy or the kubectl plugin responds with an error in place of a gateway that it cannot reach.
  const state: LoadState = error ? { ...loads, freshness: 'unreachable' } : loads;
  const traffic = useTraffic();
  const observation = useObservation();
  const main = useRef<HTMLElement>(null);
  const { view, id } = location;
  useEffect(() => {
    document.title = `${id || (VIEWS.get(view) ?? 'Not found')} · Trickster Gateway`;
  }, [view, id]);
  return (
    <>
      <button class="skip" onClick={() => main.current?.focus()}>
        Skip to content
      </button>
      <header>
        <a class="brand" href="#/">
          <img src="icon.svg" alt="" width="24" height="24" />
          Trickster Gateway
        </a>
        <nav aria-label="Views">
          {[...VIEWS].map(([name, title]) => (
            <a key={name} href={`#/${name}`} aria-current={name === view && 'page'}>
              {title}
              {name === '' && !!overview?.problemCount && <span class="count">{overview.problemCount}</span>}
              {name === 'advice' && observation.isRunning && <span class="count running">on</span>}
            </a>
          ))}
        </nav>
        <button onClick={toggleTheme}>{theme === 'dark' ? 'Light theme' : 'Dark theme'}</button>
      </header>
      <main ref={main} tabIndex={-1}>
        {isLocked ? (
          <TokenForm reason={error.message} />
        ) : (
          <FreshnessNotice state={state} overview={overview} reason={error?.message} />
        )}
        {overview && (
          <div class="stack view" data-freshness={state.freshness}>
            <Coverage overview={overview} />
            <Generation value={generationOf(overview)}>
              {isStarting(overview) ? (
                <StartProblems overview={overview} />
              ) : (
                <View {...{ location, overview, theme, traffic, observation }} />
              )}
            </Generation>
          </div>
        )}
        {state.freshness === 'starting' && <Empty>Loading…</Empty>}
      </main>
    </>
  );
}

function generationOf({ replicas }: Overview): string {
  return JSON.stringify(replicas.map(({ name, startedAtMs, isStarting: flag }) => [name, startedAtMs, flag]));
}

/** The problems may say what the start is waiting for. */
function StartProblems({ overview: { problems, problemCount } }: { overview: Overview }): VNode | null {
  return problemCount > 0 ? <ProblemList problems={problems} total={problemCount} /> : null;
}

function View({
  location,
  overview,
  theme,
  traffic,
  observation,
}: {
  location: Location;
  overview: Overview;
  theme: Theme;
  traffic: TrafficById | undefined;
  observation: Observation;
}): VNode {
  const { view, id, query } = location;
  if (isObjectKind(view))
    return (
      <ObjectsView kind={view} location={location} theme={theme} overview={overview} traffic={traffic} />
    );
  switch (view) {
    case '':
      return <OverviewView overview={overview} theme={theme} query={query} />;
    case 'routes':
      return id ? (
        <RouteView key={id} id={id} overview={overview} traffic={traffic} theme={theme} />
      ) : (
        <RoutesView overview={overview} traffic={traffic} query={query} />
      );
    case 'cache':
      return <CacheView query={query} />;
    case 'advice':
      return <AdviceView observation={observation} query={query} />;
    case 'firewall':
      return <FirewallView query={query} hasFirewall={overview.hasFirewall !== false} />;
    case 'detections':
      return <DetectionsView />;
    case 'certificates':
      return <CertificatesView query={query} />;
    case 'explain':
      return <ExplainView query={query} />;
    case 'tail':
      return <TailView query={query} hasReplicas={overview.replicas.length > 1} />;
    default:
      return <h1>Page not found</h1>;
  }
}

function isObjectKind(view: string): view is 'gateways' | 'backends' | 'policies' {
  return view === 'gateways' || view === 'backends' || view === 'policies';
}

/** Says which replicas the numbers on the page include. */
function Coverage({ overview: { scope, replicas } }: { overview: Overview }): VNode {
  const reached = replicas.filter(({ error }) => error === undefined).length;
  const text = {
    standalone: 'Standalone process',
    replica: 'This replica only',
    replicas: `${reached} of ${countText(replicas.length, 'replica')}`,
  }[scope];
  return (
    <p class="coverage">
      <span>{text}</span>
      {replicas.map(({ name, version, isLeader, error }) => (
        <span
          key={name}
          class={`badge ${error === undefined ? 'ok' : 'error'}`}
          title={error ?? `Version ${version ?? ''}`}
        >
          {name}
          {isLeader && scope !== 'standalone' && ' (leader)'}
          {error !== undefined && ' (unreachable)'}
        </span>
      ))}
      {scope === 'replica' && (
        <span>
          <code>kubectl trickster dashboard</code> shows all replicas.
        </span>
      )}
    </p>
  );
}
