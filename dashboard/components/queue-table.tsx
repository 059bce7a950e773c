import type { VNode } from 'preact';

import type { QueueView } from '../../src/operations/management/api/traffic.js';
import type { TrafficById } from '../data/use-traffic.js';
import { Card, type Column, ObjectName, Table } from './parts.js';

const MAX_ROWS = 20;

const COLUMNS: readonly Column<QueueView>[] = [
  { title: 'Backend', style: 'wide', cell: ({ id }) => <ObjectName id={id} /> },
  { title: 'Active', style: 'number', cell: ({ active }) => active },
  { title: 'Limit', style: 'number', cell: ({ limit }) => limit ?? 'None' },
  { title: 'Waiting', style: 'number', cell: ({ waiting }) => waiting },
  { title: 'Rejected', style: 'number', cell: ({ rejected }) => rejected },
];

/** The backends that have a concurrency limit, with the longest queue first. `id` selects a Service or one of its ports. */
export function QueueTable({ traffic, id }: { traffic: TrafficById | undefined; id: string }): VNode | null {
  const queues = (traffic?.queues ?? []).filter((queue) => !id || `${queue.id}/`.startsWith(`${id}/`));
  if (queues.length === 0) return null;
  const rows = queues.toSorted((a, b) => b.waiting - a.waiting || a.id.localeCompare(b.id));
  return (
    <Card title="Queues" hint={rows.length > MAX_ROWS ? `the ${MAX_ROWS} longest of ${rows.length}` : ''}>
      <Table columns={COLUMNS} rows={rows.slice(0, MAX_ROWS)} empty="" keyOf={(row) => row.id} />
    </Card>
  );
}
