import type { VNode } from 'preact';

import {
  type Advice,
  type AdviceState,
  assetSections,
  type Obstacle,
  omissionText,
  remedyText,
  type RouteAdvice,
  SEE_CACHE_COMMAND,
} from '../../src/operations/management/api/advice.js';
import {
  ageText,
  countText,
  labelOf,
  latencyText,
  percentText,
  sizeText,
} from '../../src/operations/management/api/format.js';
import { Card, type Column, Empty, Failure, Meter, ObjectName, Stat, Table } from '../components/parts.js';
import { Yaml } from '../components/yaml.js';
import { setQuery } from '../data/location.js';
import { timeText } from '../data/numbers.js';
import type { Observation } from '../data/use-observation.js';
import { useJson } from '../data/use-polling.js';

const OBSTACLES: readonly Column<Obstacle>[] = [
  { title: 'Obstacle', style: 'text', cell: ({ obstacle }) => obstacle },
  { title: 'Requests', style: 'number', cell: ({ share }) => percentText(share) },
  { title: 'Remedy', style: 'wide', cell: remedyText },
];
const SIZES: readonly Column<RouteAdvice['bySize'][number]>[] = [
  { title: 'Cache size', cell: ({ bytes }) => sizeText(bytes) },
  { title: 'Hit ratio', style: 'wide', cell: ({ hitRatio }) => <Meter value={hitRatio} /> },
];

const OTHERS: readonly Column<RouteAdvice>[] = [
  { title: 'Route', style: 'text', cell: ({ route }) => <ObjectName id={route} /> },
  {
    title: 'Result',
    style: 'wide',
    cell: ({ route, summary, verdict }) => (
      <>
        {summary.replace(SEE_CACHE_COMMAND, '')}
        {verdict === 'cached' && <a href="#/cache">See the reasons for its misses.</a>}
        {verdict === 'too-little-traffic' && <a href={`#/advice?route=${route}`}> Choose this route.</a>}
      </>
    ),
  },
  { title: 'Requests', style: 'number', cell: ({ requests }) => requests.toLocaleString('en') },
];
/** The verdicts that get a card, with the gains first. The other routes share a table. */
const DETAILED: readonly RouteAdvice['verdict'][] = ['cache', 'time-series', 'unsafe', 'no-gain'];

interface AdviceProps {
  readonly observation: Observation;
  readonly query: URLSearchParams;
}

export function AdviceView(props: AdviceProps): VNode {
  const { data, error } = useJson<AdviceState>('advice', 1_000);
  const { advice, latest, observingUntilMs } = data ?? {};
  const shown = (props.query.has('latest') ? latest : undefined) ?? advice;
  return (
    <>
      <h1>Cache advice</h1>
      <Failure error={error} />
      {props.observation.error && (
        <p class="notice warning" role="alert">
          {props.observation.error}
        </p>
      )}
      {data && <Controls {...props} untilMs={observingUntilMs} />}
      {latest && <Latest latest={latest} isShown={shown === latest} />}
      {shown && <Result advice={shown} />}
      {data && !shown && (
        <Empty>
          Observe live traffic to learn what a cache policy would save. No bodies or header values are kept. A
          restart of the gateway ends an observation, and discards its advice.
        </Empty>
      )}
    </>
  );
}

function Latest({ latest, isShown }: { latest: Advice; isShown: boolean }): VNode {
  return (
    <p class="notice">
      The observation from {timeText(latest.startedAtMs)} was shorter, or covered less traffic, so the earlier
      advice is kept.{' '}
      {isShown ? (
        <a href="#/advice">Show the earlier advice</a>
      ) : (
        <a href="#/advice?latest">Show the new result</a>
      )}
    </p>
  );
}

function Controls({
  observation,
  query,
  untilMs,
}: AdviceProps & { readonly untilMs: number | undefined }): VNode {
  const { isRunning, start, stop } = observation;
  const route = query.get('route') ?? '';
  return (
    <div class="fields">
      <label class="grow">
        Only this route
        <input
          placeholder="All routes, or namespace/name"
          value={route}
          onInput={({ currentTarget }) => {
            setQuery({ route: currentTarget.value.trim() });
          }}
        />
      </label>
      {isRunning ? (
        <button onClick={stop}>Stop and show advice</button>
      ) : (
        ['1m', '10m'].map((time) => (
          <button
            key={time}
            disabled={untilMs !== undefined}
            onClick={() => {
              start(time, route);
              setQuery({ latest: '1' });
            }}
          >
            Observe for {time}
          </button>
        ))
      )}
      {untilMs !== undefined && (
        <p class="full" role="status">
          Observing traffic: {ageText((untilMs - Date.now()) / 1000)} left.{' '}
          {!isRunning && 'Another tab or command started this observation, and only one runs at a time.'}
        </p>
      )}
    </div>
  );
}

function Result({ advice }: { advice: Advice }): VNode {
  const { replica, observedMs, startedAtMs, cacheBytes, routes } = advice;
  const detailed = [
    ...DETAILED.flatMap((each) => routes.filter(({ verdict }) => verdict === each)),
    ...routes.filter(({ verdict, assets }) => assets && !DETAILED.includes(verdict)),
  ];
  const others = routes.filter((route) => !detailed.includes(route));
  return (
    <>
      <p class="muted">
        Observed {replica} for {ageText(observedMs / 1000)} from {timeText(startedAtMs)}. Savings are for an
        empty cache of {sizeText(cacheBytes)}. {omissionText(advice)}
      </p>
      {routes.length === 0 && <Empty>No request reached a backend.</Empty>}
      {detailed.map((route) => (
        <RouteCard key={route.route} advice={route} />
      ))}
      {others.length > 0 && (
        <details class="card" open={others.length <= 10}>
          <summary>{countText(others.length, 'route')} with a cache policy or too little traffic</summary>
          <Table columns={OTHERS} rows={others} empty="" />
        </details>
      )}
    </>
  );
}

function RouteCard({ advice }: { advice: RouteAdvice }): VNode {
  const { route, requests, summary, savings, bySize, obstacles, confirm, policy } = advice;
  return (
    <Card title={labelOf(route)} hint={countText(requests, 'request')}>
      <div class="stack advice">
        <p>{summary}</p>
        {savings && policy !== undefined && (
          <div class="stats">
            <Stat label="Hit ratio" value={percentText(savings.hitRatio)} hint="predicted" />
            <Stat label="Backend requests" value={savings.requests.toLocaleString('en')} hint="saved" />
            <Stat label="Backend bytes" value={sizeText(savings.bytes)} hint="saved" />
            <Stat label="Backend time" value={latencyText(savings.backendMs)} hint="saved" />
          </div>
        )}
        {obstacles.length > 0 && <Table columns={OBSTACLES} rows={obstacles} empty="" />}
        {policy !== undefined && (
          <div class="columns">
            <div>
              <h3>Confirm before you apply this policy</h3>
              <ul>
                {confirm.map((line) => (
                  <li key={line}>{line}</li>
                ))}
              </ul>
              <Yaml text={policy} />
            </div>
            {bySize.length > 0 && <Table columns={SIZES} rows={bySize} empty="" />}
          </div>
        )}
        {assetSections(advice).map(([title, lines]) => (
          <div key={title}>
            <h3>{title}</h3>
            <ul>
              {lines.map((line) => (
                <li key={line}>{line}</li>
              ))}
            </ul>
          </div>
        ))}
        {advice.assets?.manifests !== undefined && <Yaml text={advice.assets.manifests} />}
      </div>
    </Card>
  );
}
