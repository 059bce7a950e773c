import type { VNode } from 'preact';

import type { InventoryEntry } from '../../src/operations/management/api/certificates.js';
import { ageText, countText } from '../../src/operations/management/api/format.js';
import { Search } from '../components/object-list.js';
import { pageOf, Pages } from '../components/pages.js';
import { type Column, Failure, ObjectName, ObjectNames, Table, Wrapping } from '../components/parts.js';
import { pastedUrl, useExplanation } from '../data/use-explanation.js';
import { useJson } from '../data/use-polling.js';

const PAGE_SIZE = 50;

const COLUMNS: readonly Column<InventoryEntry>[] = [
  { title: 'Expires', cell: (entry) => <Expiry {...entry} /> },
  { title: 'Date (UTC)', cell: ({ validTo }) => validTo.slice(0, 16).replace('T', ' ') },
  {
    title: 'Secret',
    style: 'text',
    cell: ({ secret }) => (
      <b>
        <Wrapping text={secret} />
      </b>
    ),
  },
  {
    title: 'Names',
    style: 'wide',
    cell: (entry) => (
      <>
        <span class="mono">
          <Wrapping text={namesOf(entry).join(', ')} />
        </span>
        {entry.problem && <span class="problem">{entry.problem.cause}</span>}
      </>
    ),
  },
  { title: 'Issuer', style: 'text', cell: ({ issuer }) => <span title={issuer}>{issuerText(issuer)}</span> },
  { title: 'Used by', style: 'text', cell: (entry) => <Users {...entry} /> },
];

function namesOf({ names }: InventoryEntry): readonly string[] {
  return names.replaceAll(/DNS:|IP Address:/g, '').split(', ');
}

/** The common name and the organization, wherever they stand in the distinguished name. */
function issuerText(issuer: string): string {
  const parts = issuer.split('\n');
  const values = ['CN=', 'O='].flatMap(
    (type) => parts.find((part) => part.startsWith(type))?.slice(type.length) ?? [],
  );
  return (values.length > 0 ? [...new Set(values)] : parts).join(', ').replaceAll('\\,', ',');
}

function Users({ usedBy, ingresses = [] }: InventoryEntry): VNode {
  return (
    <>
      {ingresses.length > 0 && <ObjectNames ids={ingresses} />}
      {usedBy.map((user) => (
        <div key={user}>
          <User user={user} />
        </div>
      ))}
    </>
  );
}

/** A listener is `Gateway/namespace/name/listener`; anything else is a backend. */
function User({ user }: { user: string }): VNode {
  const [kind = '', namespace = '', name = '', section] = user.split('/');
  const [, ingressClass] = name.split('ingress:');
  if (ingressClass) return <small>IngressClass {ingressClass}</small>;
  const isListener = kind === 'Gateway' || kind === 'ListenerSet';
  return (
    <>
      {/* The key of a backend ends with its protocol and settings. */}
      <ObjectName id={`${kind}/${namespace}/${name.replace(/[^\w.-].*/, '')}`} />
      {isListener && section !== undefined && <small> listener {section}</small>}
    </>
  );
}

function hasText({ secret, names, issuer, usedBy, ingresses = [] }: InventoryEntry, word: string): boolean {
  return [secret, names, issuer, ...usedBy, ...ingresses].join(' ').toLowerCase().includes(word);
}

/** The Secrets of the certificates that the gateway presents for a host or URL. */
function usePresented(search: string): readonly string[] {
  const url = pastedUrl(search);
  const { data } = useExplanation(url && `https://${search.startsWith('http://') ? url.hostname : url.host}`);
  const keys = data?.answers?.flatMap(({ certificates = [] }) => certificates) ?? [];
  return keys.map((key) => key.replace(/^Secret\//, ''));
}

function Expiry({ validTo, problem }: InventoryEntry): VNode {
  if (problem?.severity === 'error') return <span class="badge error">not valid</span>;
  const leftMs = Date.parse(validTo) - Date.now();
  const days = Math.floor(leftMs / 86_400_000);
  const text = days > 1 ? countText(days, 'day') : ageText(leftMs / 1000);
  return <span class={`badge ${problem?.severity ?? 'ok'}`}>in {text}</span>;
}

export function CertificatesView({ query }: { query: URLSearchParams }): VNode {
  const { data, error } = useJson<readonly InventoryEntry[]>('certificates', 30_000);
  const search = query.get('search') ?? '';
  const words = search.toLowerCase().split(/\s+/);
  const presented = usePresented(search.trim());
  const found = (data ?? []).filter(
    (entry) => presented.includes(entry.secret) || words.every((word) => hasText(entry, word)),
  );
  const page = pageOf(found, query, PAGE_SIZE);
  return (
    <>
      <h1>Certificates</h1>
      <div class="fields">
        <Search value={search} hint="A host, Secret, issuer or Ingress" />
      </div>
      <Failure error={error} />
      {data && (
        <div class="card">
          <Table
            columns={COLUMNS}
            rows={page.rows}
            empty={
              data.length > 0
                ? 'No certificate in service matches the search.'
                : 'No listener terminates TLS. Add certificateRefs to an HTTPS listener, or spec.tls to an Ingress.'
            }
          />
          {found.length > 0 && (
            <Pages page={page}>
              {countText(found.length, 'certificate')} in service, earliest expiry first.
            </Pages>
          )}
        </div>
      )}
    </>
  );
}
