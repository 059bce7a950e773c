/** Small building blocks of all views. */
import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';

import { withoutSection } from '../../src/shared/formats/object-keys.js';
import { partsOf, percentText } from '../../src/operations/management/api/format.js';
import type { Setting } from '../../src/operations/management/api/routes.js';
import { type RequestError, storeToken } from '../data/request.js';

export function Card({
  title,
  hint,
  children,
}: {
  title: string;
  hint?: string;
  children: ComponentChildren;
}): VNode {
  return (
    <section class="card" aria-label={title}>
      <h2>
        {title} {hint && <small>{hint}</small>}
      </h2>
      {children}
    </section>
  );
}

export function Stat({ label, value, hint }: { label: string; value: string; hint: string }): VNode {
  return (
    <div class="card stat">
      <span>{label}</span>
      <strong>{value}</strong>
      <small>{hint}</small>
    </div>
  );
}

export function Empty({ children }: { children: ComponentChildren }): VNode {
  return <p class="empty">{children}</p>;
}

export function Failure({ error }: { error: RequestError | undefined }): VNode | null {
  // The whole page already shows a notice while the gateway does not respond.
  if (!error || error.status === 0) return null;
  return (
    <p class="notice error" role="alert">
      {error.message}
    </p>
  );
}

export function Meter({ value }: { value: number }): VNode {
  return (
    <span class="meter">
      <span class="track" aria-hidden="true">
        <span style={{ width: percentText(value) }} />
      </span>
      {percentText(value)}
    </span>
  );
}

/** A long name or host wraps after a dot, slash or hyphen, rather than within a word. */
export function Wrapping({ text }: { text: string }): VNode {
  return (
    <>
      {text.split(/(?<=[./])(?=[a-z])/i).flatMap((part, i) => (i === 0 ? [part] : [<wbr key={i} />, part]))}
    </>
  );
}

export function Settings({ settings = [] }: { settings: readonly Setting[] | undefined }): VNode | null {
  if (settings.length === 0) return null;
  return (
    <ul class="settings mono">
      {settings.map(({ name, value }) => (
        <li key={name}>
          <span class="muted">
            <Wrapping text={name} />:
          </span>{' '}
          <Wrapping text={value} />
        </li>
      ))}
    </ul>
  );
}

/** An object's name with its kind. It links to the object's page, if there is one. */
export function ObjectName({ id }: { id: string }): VNode {
  const { kind, name } = partsOf(id);
  const link = linkTo(id);
  return (
    <span class="object">
      {kind && <span class="kind">{kind} </span>}
      {link ? (
        <a href={link}>
          <Wrapping text={name} />
        </a>
      ) : (
        <span class="name">
          <Wrapping text={name} />
        </span>
      )}
    </span>
  );
}

function linkTo(id: string): string | undefined {
  const { kind } = partsOf(id);
  // A policy's target can have a section as its fourth part.
  const object = withoutSection(id);
  if (isRoute(id)) return `#/routes/${object}`;
  if (kind === 'Gateway' || kind === 'ListenerSet') return `#/gateways/${object}`;
  if (kind === 'Service' || kind === 'XBackend') return `#/backends/${/\/\d+$/.test(id) ? id : object}`;
  if (kind.endsWith('Policy')) return `#/policies/${object}`;
  if (kind === 'Secret') return `#/certificates?search=${partsOf(id).name}`;
  return id.startsWith('Cache ') ? '#/cache' : undefined;
}

/** The first objects of a list, and the others on request. `total` may exceed the length of `ids`. */
export function ObjectNames({ ids, total = ids.length }: { ids: readonly string[]; total?: number }): VNode {
  const [isExpanded, setExpanded] = useState(false);
  const shown = isExpanded ? ids : ids.slice(0, 3);
  return (
    <div class="names">
      {shown.map((id) => (
        <ObjectName key={id} id={id} />
      ))}
      {shown.length < ids.length ? (
        <button
          class="link"
          onClick={() => {
            setExpanded(true);
          }}
        >
          and {total - shown.length} more
        </button>
      ) : (
        total > ids.length && <small>and {total - ids.length} more</small>
      )}
    </div>
  );
}

export function isRoute(id: string): boolean {
  const { kind } = partsOf(id);
  return kind.endsWith('Route') || kind === 'Ingress';
}

export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row) => ComponentChildren;
  /** `number` aligns right. `text` wraps. `wide` wraps and takes the remaining width. */
  readonly style?: 'number' | 'text' | 'wide';
}

export function Table<Row>({
  columns,
  rows,
  empty,
  keyOf,
  noteOf,
}: {
  columns: readonly Column<Row>[];
  rows: readonly Row[];
  empty: ComponentChildren;
  keyOf?: (row: Row) => string | number;
  /** A row with a note shows it in place of its cells. */
  noteOf?: (row: Row) => string | undefined;
}): VNode {
  if (rows.length === 0) return <Empty>{empty}</Empty>;
  return (
    <div class="scroll">
      <table>
        <thead>
          <tr>
            {columns.map(({ title, style }) => (
              <th key={title} scope="col" class={style}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, i) => (
            <tr key={keyOf?.(row) ?? i}>
              {noteOf?.(row) === undefined ? (
                columns.map(({ title, cell, style }) => (
                  <td key={title} class={style} data-title={title}>
                    {cell(row)}
                  </td>
                ))
              ) : (
                <td class="note" colSpan={columns.length}>
                  {noteOf(row)}
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** Shown in place of the views when the page was not opened through loopback. */
export function TokenForm({ reason }: { reason: string }): VNode {
  return (
    <form
      class="notice"
      onSubmit={(event) => {
        event.preventDefault();
        const token = new FormData(event.currentTarget).get('token');
        storeToken(typeof token === 'string' ? token.trim() : '');
        location.reload();
      }}
    >
      <p>{reason}</p>
      <div class="fields">
        <label>
          Management token
          <input name="token" type="password" autocomplete="off" pattern="\s*[!-~]+\s*" required />
        </label>
        <button>Unlock</button>
      </div>
    </form>
  );
}
