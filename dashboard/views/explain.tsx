import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import {
  type ExplainInput,
  explainPath,
  requestText,
  responseText,
} from '../../src/operations/management/api/explain.js';
import { labelOf } from '../../src/operations/management/api/format.js';
import type { ExplainedResponse, Explanation } from '../../src/operations/management/api/routes.js';
import { Empty, Failure } from '../components/parts.js';
import { ProblemList } from '../components/problem-list.js';
import { QueryForm } from '../components/query-form.js';
import { RuleFlow } from '../components/rule-flow.js';
import { useJson } from '../data/use-polling.js';

const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'];
const CLOCK = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });

type Fields = Readonly<Record<'method' | 'url' | 'client' | 'headers', string>>;

export function ExplainView({ query }: { query: URLSearchParams }): VNode {
  const asked: Fields = {
    method: query.get('method') ?? 'GET',
    url: query.get('url') ?? '',
    client: query.get('client') ?? '',
    headers: query.get('headers') ?? '',
  };
  const address = JSON.stringify(asked);
  const [submissions, setSubmissions] = useState(0);
  return (
    <>
      <h1>Explain a request</h1>
      <QueryForm
        query={query}
        class="card fields"
        onSubmit={() => {
          setSubmissions((count) => count + 1);
        }}
      >
        <label>
          Method
          <select name="method">
            {[...new Set([...METHODS, asked.method])].map((each) => (
              <option key={each}>{each}</option>
            ))}
          </select>
        </label>
        <label class="grow">
          URL
          <input
            name="url"
            inputMode="url"
            autocapitalize="off"
            placeholder="https://shop.example.com/cart"
          />
        </label>
        <label>
          Client IP
          <input name="client" size={16} placeholder="optional" />
        </label>
        <button class="primary">Explain</button>
        <label class="full">
          Headers, one per line
          <textarea name="headers" rows={2} placeholder="X-Canary: always" />
        </label>
      </QueryForm>
      {asked.url === '' && submissions === 0 ? (
        <Empty>
          Shows the listener, rule, policies and backends that a request would reach. No request is sent.
        </Empty>
      ) : (
        <Result key={`${submissions} ${address}`} input={inputOf(asked)} />
      )}
    </>
  );
}

function inputOf({ method, url, client, headers }: Fields): ExplainInput {
  const lines = headers.split(/\r?\n/).filter((line) => line.trim() !== '');
  return { method, url, headers: lines, client: client === '' ? undefined : client };
}

function Result({ input }: { input: ExplainInput }): VNode {
  const query = explainPath(input);
  return 'mistake' in query ? (
    <p class="notice error" role="alert">
      {query.mistake}
    </p>
  ) : (
    <Answers path={query.path} input={input} />
  );
}

function Answers({ path, input: { headers, client } }: { path: string; input: ExplainInput }): VNode {
  const { data, error, atMs } = useJson<Explanation>(path);
  const facts = [
    ...(client === undefined ? [] : [`from ${client}`]),
    ...(headers.length > 0 ? [`with ${headers.map((line) => line.split(':', 1)[0]).join(', ')}`] : []),
    ...(atMs === undefined ? [] : [`as of ${CLOCK.format(atMs)}`]),
  ];
  return (
    <div class="stack" role="status">
      <Failure error={error} />
      {data?.request && (
        <p class="notice" aria-label="Explained request">
          <b class="mono">{requestText(data.request)}</b> <span class="muted">{facts.join(' · ')}</span>
        </p>
      )}
      {data?.problem && <p class="notice warning">{data.problem}</p>}
      {data?.problems && <ProblemList problems={data.problems} total={data.problems.length} />}
      {data?.answers?.map((answer, i) => (
        <Answer key={i} answer={answer} />
      ))}
    </div>
  );
}

/** Green only if the request certainly reaches a backend, and no problem is known there. */
function toneOf({ response, unchecked, rule, problems = [], backends = [] }: ExplainedResponse): string {
  const isServing = (index: number): boolean => (rule?.backends[index]?.share ?? 0) > 0;
  const responses = [response, ...backends.filter((_, i) => isServing(i)).map((one) => one.response)];
  const isRefused = responses.some((one) => one && (one.status === 0 || one.status >= 400));
  if (isRefused || problems.some(({ severity }) => severity === 'error')) return 'warning';
  return rule && rule.backends.length > 0 && !unchecked && !responses.some(Boolean) ? 'ok' : '';
}

function Answer({ answer }: { answer: ExplainedResponse }): VNode {
  const { summary, response, routeId, entrances, rule, problems } = answer;
  const { otherReadings = [], client = [], backends = [] } = answer;
  const notes = [
    ...client.map(
      ({ policy, control, verdict, location }) =>
        `Client, by ${control} of ${policy}: ${verdict}${location === undefined ? '' : ` (${location})`}`,
    ),
    ...backends.flatMap(({ query, sharing, nothingStored }) => [
      ...(query ? [`Time series query: ${query}`] : []),
      ...(sharing ? [`Cache: ${sharing}`] : []),
      ...(nothingStored ? [`No response has been cached so far. ${nothingStored}`] : []),
    ]),
  ];
  return (
    <>
      <p class={`notice ${toneOf(answer)}`} aria-label="Outcome">
        {response && <b>Outcome: {responseText(response)}. </b>}
        {summary} {routeId && <a href={`#/routes/${routeId}`}>Open the route</a>}
      </p>
      {otherReadings.map((other) => (
        <p key={`${other.routeId} ${other.rule}`} class="notice">
          Another reading of the path matches rule {other.rule} of{' '}
          <a href={`#/routes/${other.routeId}`}>{labelOf(other.routeId)}</a>
          {other.guards.length > 0 ? `, which adds: ${other.guards.join(', ')}.` : '.'}
        </p>
      ))}
      {problems && <ProblemList problems={problems} total={problems.length} />}
      {rule && <RuleFlow listeners={entrances} rules={[rule]} />}
      {[...new Set(notes)].map((note) => (
        <p key={note} class="notice">
          {note}
        </p>
      ))}
    </>
  );
}
