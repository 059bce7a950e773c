import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';

import {
  type Advice,
  type AdviceState,
  cacheSizeText,
  type Obstacle,
  remedyText,
  type RouteAdvice,
} from '../../src/tools/management/api/advice.js';
import {
  ageText,
  countText,
  labelOf,
  latencyText,
  percentText,
  sizeText,
} from '../../src/tools/management/api/format.js';
import { Card, type Column, Empty, Failure, Meter, Stat, Table, TokenForm } from '../components/parts.js';
import { request, RequestError } from '../data/request.js';
import { useJson } from '../data/use-polling.js';

const OBSTACLES: readonly Column<Obstacle>[] = [
  { title: 'Obstacle', cell: ({ obstacle }) => obstacle },
  { title: 'Requests', style: 'number', cell: ({ share }) => percentText(share) },
  { title: 'Remedy', style: 'wide', cell: remedyText },
];
const SIZES: readonly Column<RouteAdvice['bySize'][number]>[] = [
  { title: 'Cache size', cell: ({ bytes }) => cacheSizeText(bytes) },
  { title: 'Hit ratio', style: 'wide', cell: ({ hitRatio }) => <Meter value={hitRatio} /> },
];

export function AdviceView(): VNode {
  const [attempt, setAttempt] = useState(0);
  const { data, error } = useJson<AdviceState>('advice', 1_000, String(attempt));
  const isLocked = error?.status === 401 || error?.status === 403;
  return (
    <>
      <h1>Cache advice</h1>
      {isLocked ? (
        <TokenForm
          reason={error.message}
          onToken={() => {
            setAttempt(attempt + 1);
          }}
        />
      ) : (
        <Failure error={error} />
      )}
      {data && <Controls untilMs={data.observingUntilMs} />}
      {data &&
        (data.advice ? (
          <Result advice={data.advice} />
        ) : (
          <Empty>
            Observe live traffic to learn what a cache policy would save. No bodies or header values are kept.
          </Empty>
        ))}
    </>
  );
}

/** The observation lasts as long as its request, so leaving the view ends it. */
function Controls({ untilMs }: { untilMs: number | undefined }): VNode {
  const [duration, setDuration] = useState('');
  const [error, setError] = useState<RequestError>();
  useEffect(() => {
    const controller = new AbortController();
    if (duration !== '') {
      setError(undefined);
      void request(`advise?for=${duration}`, controller.signal)
        .then((response) => response.text())
        .catch((cause: unknown) => {
          if (!controller.signal.aborted) setError(RequestError.of(cause));
        })
        .then(() => {
          setDuration('');
        });
    }
    return () => {
      controller.abort();
    };
  }, [duration]);
  return (
    <>
      <Failure error={error} />
      <div class="fields">
        {untilMs !== undefined && (
          <span role="status">Observing traffic: {ageText((untilMs - Date.now()) / 1000)} left</span>
        )}
        {duration !== '' && (
          <button
            onClick={() => {
              setDuration('');
            }}
          >
            Stop and show advice
          </button>
        )}
        {untilMs === undefined &&
          duration === '' &&
          ['1m', '10m'].map((time) => (
            <button
              key={time}
              onClick={() => {
                setDuration(time);
              }}
            >
              Observe for {time}
            </button>
          ))}
      </div>
    </>
  );
}

function Result({
  advice: { replica, observedMs, startedAtMs, cacheBytes, routes },
}: {
  advice: Advice;
}): VNode {
  return (
    <>
      <p class="muted">
        Observed {replica} for {ageText(observedMs / 1000)} from {new Date(startedAtMs).toLocaleTimeString()}.
        Savings are for an empty cache of {cacheSizeText(cacheBytes)}.
      </p>
      {routes.length === 0 && <Empty>No request reached a backend.</Empty>}
      {routes.map((route) => (
        <RouteCard key={route.route} advice={route} />
      ))}
    </>
  );
}

function RouteCard({ advice }: { advice: RouteAdvice }): VNode {
  const { route, requests, summary, savings, bySize, obstacles, confirm, policy } = advice;
  return (
    <Card title={labelOf(route)} hint={countText(requests, 'request')}>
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
            <p>Confirm before you apply this policy:</p>
            <ul>
              {confirm.map((line) => (
                <li key={line}>{line}</li>
              ))}
            </ul>
            <pre class="mono">{policy}</pre>
          </div>
          {bySize.length > 0 && <Table columns={SIZES} rows={bySize} empty="" />}
        </div>
      )}
    </Card>
  );
}
