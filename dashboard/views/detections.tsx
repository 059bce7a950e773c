import type { VNode } from 'preact';

import {
  type Detection,
  type LeadingRow,
  leadingRows,
  NO_DETECTIONS,
  resultLines,
  settingsText,
} from '../../src/operations/management/api/detections.js';
import { ageText } from '../../src/operations/management/api/format.js';
import { Card, Empty, Failure, isRoute, ObjectName, Table } from '../components/parts.js';
import { useJson } from '../data/use-polling.js';

/** What the `detections` command prints. */
export function DetectionsView(): VNode {
  const { data, error } = useJson<readonly Detection[]>('detections', 2_000);
  return (
    <>
      <h1>Detections</h1>
      <Failure error={error} />
      {data?.length === 0 && (
        <Empty>
          {NO_DETECTIONS} The <a href="#/firewall">firewall</a> has a view of its own.
        </Empty>
      )}
      {data?.map((detection) => (
        <DetectionCard key={`${detection.policy} ${detection.control}`} detection={detection} />
      ))}
    </>
  );
}

function DetectionCard({ detection }: { detection: Detection }): VNode {
  const { policy, control, sinceMs, detected, clients, keys, routes, settings, problems } = detection;
  const period = sinceMs === undefined ? '' : `in the last ${ageText((Date.now() - sinceMs) / 1000)}`;
  return (
    <Card title={`${policy} ${control}`} hint={period}>
      {settings && (
        <p class="muted">
          <ObjectName id={`TricksterTrafficPolicy/${policy}`} /> {settingsText(detection)}
        </p>
      )}
      {resultLines(detection).map((line) => (
        <p key={line} class={problems?.includes(line) ? 'problem' : undefined}>
          {line}
        </p>
      ))}
      {detected > 0 && <Leading title="Client" rows={leadingRows(clients, detected)} />}
      {keys.length > 0 && <Leading title="Key" rows={leadingRows(keys, detected)} />}
      {detected > 0 && <Leading title="Route" rows={leadingRows(routes, detected)} />}
    </Card>
  );
}

function Leading({ title, rows }: { title: string; rows: readonly LeadingRow[] }): VNode {
  const nameCell = ({ name }: LeadingRow): VNode =>
    title === 'Route' && isRoute(name) ? <ObjectName id={name} /> : <span class="mono">{name}</span>;
  return (
    <Table
      columns={[
        { title, style: 'wide', cell: nameCell },
        { title: 'Requests', style: 'number', cell: ({ requests }) => requests },
      ]}
      rows={rows}
      keyOf={({ name }) => name}
      empty=""
    />
  );
}
