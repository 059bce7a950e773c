import type { VNode } from 'preact';

import type { WafEvent, WafFinding } from '../../src/shared/ir/waf-finding.js';
import { countText } from '../../src/operations/management/api/format.js';
import { MAX_KEPT_FINDINGS, MAX_LISTED_FINDINGS } from '../../src/operations/management/api/waf/findings.js';
import { pageOf, Pages } from '../components/pages.js';
import { type Column, Failure, ObjectName, Table, Wrapping } from '../components/parts.js';
import { PauseButton, PauseNotice, usePause } from '../components/pause.js';
import { QueryForm } from '../components/query-form.js';
import { Yaml } from '../components/yaml.js';
import { timeText } from '../data/numbers.js';
import { readablePath } from '../data/tail-filter.js';
import { useJson } from '../data/use-polling.js';
import { FirewallTuning } from './firewall-tuning.js';

const PAGE_SIZE = 20;
const FILTERS = ['id', 'search', 'result'];
const RESULTS: readonly WafFinding['result'][] = ['blocked', 'detected', 'oversized', 'failed', 'skipped'];

/** The matched rules and the exclusion to paste. The live tail shows them too. */
export function Finding({ finding: { matches, problem, exclusion } }: { finding: WafFinding }): VNode {
  return (
    <div class="finding">
      {matches.map(({ rule, message, field }) => (
        <div key={`${rule} ${field ?? ''}`} class={field === undefined ? 'muted' : ''}>
          <b>{rule}</b> {message} {field && <span class="mono">{field}</span>}
        </div>
      ))}
      {problem && <div>{problem}</div>}
      {exclusion && (
        <div>
          <small>Exclusion</small>
          <Yaml text={exclusion} isLine />
        </div>
      )}
    </div>
  );
}

const COLUMNS: readonly Column<WafEvent>[] = [
  { title: 'Time', cell: ({ atMs }) => <span class="muted">{timeText(atMs)}</span> },
  {
    title: 'Result',
    cell: ({ result }) => (
      <span class={`badge ${result === 'detected' || result === 'skipped' ? 'warning' : 'error'}`}>
        {result}
      </span>
    ),
  },
  {
    title: 'Request and rules',
    style: 'wide',
    cell: (event) => (
      <>
        <span class="mono">
          {event.method} <span class="muted">{event.host}</span>
          {readablePath(event.path)}
        </span>
        <Finding finding={event} />
        <span class="muted">
          ID <span class="mono">{event.id}</span>
        </span>
      </>
    ),
  },
  { title: 'Client', cell: ({ client }) => <span class="mono">{client}</span> },
  {
    title: 'Route',
    style: 'text',
    cell: ({ route }) => (route ? <ObjectName id={route} /> : '–'),
  },
  { title: 'Policy', style: 'text', cell: ({ policy }) => <Wrapping text={policy} /> },
];

export function FirewallView({
  query,
  hasFirewall,
}: {
  query: URLSearchParams;
  hasFirewall: boolean;
}): VNode {
  const parameters = new URLSearchParams([...query].filter(([name]) => FILTERS.includes(name))).toString();
  const { data, error } = useJson<readonly WafEvent[]>(`waf?${parameters}`, 2_000);
  const pause = usePause(data, parameters);
  const findings = pause.value;
  const page = pageOf(findings ?? [], query, PAGE_SIZE);
  const none = hasFirewall
    ? 'No findings.'
    : 'No firewall is configured. Set waf in a TricksterTrafficPolicy to turn it on.';
  return (
    <>
      <div class="title">
        <h1>Firewall</h1>
        <PauseButton pause={pause} />
      </div>
      <QueryForm query={query}>
        <label class="grow">
          ID
          <input name="id" placeholder="The ID that the client saw, or its X-Request-ID" />
        </label>
        <label class="grow">
          Search
          <input name="search" placeholder="ID, URL, rule, field, client, route or policy" />
        </label>
        <label>
          Result
          <select name="result">
            <option value="">all</option>
            {RESULTS.map((result) => (
              <option key={result}>{result}</option>
            ))}
          </select>
        </label>
        <button class="primary">Find</button>
      </QueryForm>
      <Failure error={error} />
      <FirewallTuning query={query} />
      <PauseNotice pause={pause} />
      {findings && (
        <section class="card findings" aria-label="Findings">
          <p class="muted">
            Each replica keeps its last {MAX_KEPT_FINDINGS.toLocaleString('en')} findings, and the newest{' '}
            {MAX_LISTED_FINDINGS} that match are listed. Older ones are in the log. Values are never shown.
          </p>
          <Table
            columns={COLUMNS}
            rows={page.rows}
            keyOf={(event) => event.id}
            empty={parameters === '' ? none : 'No recent finding matches.'}
          />
          {findings.length > 0 && (
            <Pages page={page}>
              {findings.length >= MAX_LISTED_FINDINGS && 'The newest '}
              {countText(findings.length, 'finding')}.
            </Pages>
          )}
        </section>
      )}
    </>
  );
}
