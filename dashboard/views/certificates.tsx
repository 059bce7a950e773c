import type { VNode } from 'preact';

import { EXPIRY_WARNING_MS, type InventoryEntry } from '../../src/operations/management/api/certificates.js';
import { ageText, countText, labelOf } from '../../src/operations/management/api/format.js';
import { Card, type Column, Failure, Table } from '../components/parts.js';
import { useJson } from '../data/use-polling.js';

const MAX_ROWS = 500;

const COLUMNS: readonly Column<InventoryEntry>[] = [
  { title: 'Expires', cell: (entry) => <Expiry {...entry} /> },
  { title: 'Date (UTC)', cell: ({ validTo }) => validTo.slice(0, 16).replace('T', ' ') },
  { title: 'Secret', style: 'text', cell: ({ secret }) => <b>{secret}</b> },
  {
    title: 'Names',
    style: 'wide',
    cell: ({ names }) => <span class="mono">{names.replaceAll(/DNS:|IP Address:/g, '')}</span>,
  },
  { title: 'Issuer', style: 'text', cell: ({ issuer }) => issuer.split('\n').at(-1) },
  {
    title: 'Used by',
    style: 'text',
    cell: ({ usedBy }) => usedBy.map((user) => <div key={user}>{userText(user)}</div>),
  },
];

/** A listener is `Gateway/namespace/name/listener`; anything else is a backend. */
function userText(user: string): string {
  const [kind = '', namespace = '', name = '', listener] = user.split('/');
  if (listener === undefined || kind === 'Service') return labelOf(user);
  const [, ingressClass] = name.split('ingress:');
  return ingressClass ? `IngressClass ${ingressClass}` : `${kind} ${namespace}/${name}, listener ${listener}`;
}

function Expiry({ validTo, isAutomatic }: InventoryEntry): VNode {
  const leftMs = Date.parse(validTo) - Date.now();
  if (leftMs <= 0) return <span class="badge error">expired</span>;
  const days = Math.floor(leftMs / 86_400_000);
  const text = days > 1 ? countText(days, 'day') : ageText(leftMs / 1000);
  return (
    <span class={`badge ${leftMs < EXPIRY_WARNING_MS && !isAutomatic ? 'warning' : 'ok'}`}>in {text}</span>
  );
}

export function CertificatesView(): VNode {
  const { data, error } = useJson<readonly InventoryEntry[]>('certificates', 30_000);
  return (
    <>
      <h1>Certificates</h1>
      <Failure error={error} />
      {data && (
        <Card
          title={`${countText(data.length, 'certificate')} in service`}
          hint={data.length > MAX_ROWS ? `the ${MAX_ROWS} that expire first` : 'earliest expiry first'}
        >
          <Table
            columns={COLUMNS}
            rows={data.slice(0, MAX_ROWS)}
            empty="No listener terminates TLS. Add certificateRefs to an HTTPS listener, or spec.tls to an Ingress."
          />
        </Card>
      )}
    </>
  );
}
