/** Small building blocks of all views. */
import type { ComponentChildren, VNode } from 'preact';

import { partsOf, percentText } from '../../src/tools/management/api/format.js';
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

/** An object's name with its kind. Routes link to their page. */
export function ObjectName({ id }: { id: string }): VNode {
  const { kind, name } = partsOf(id);
  return (
    <span class="object">
      {kind && <span class="kind">{kind} </span>}
      {isRoute(id) ? <a href={`#/routes/${id}`}>{name}</a> : <span class="name">{name}</span>}
    </span>
  );
}

export function isRoute(id: string): boolean {
  const { kind } = partsOf(id);
  return kind.endsWith('Route') || kind === 'Ingress';
}

export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row) => ComponentChildren;
  /** `number` aligns right. `wide` takes the remaining width and wraps anywhere. */
  readonly style?: 'number' | 'wide';
}

export function Table<Row>({
  columns,
  rows,
  empty,
  keyOf,
}: {
  columns: readonly Column<Row>[];
  rows: readonly Row[];
  empty: ComponentChildren;
  keyOf?: (row: Row) => string | number;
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
              {columns.map(({ title, cell, style }) => (
                <td key={title} class={style}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** Shown in place of request data when the page was not opened through loopback. */
export function TokenForm({ reason, onToken }: { reason: string; onToken: () => void }): VNode {
  return (
    <form
      class="notice"
      onSubmit={(event) => {
        event.preventDefault();
        const token = new FormData(event.currentTarget).get('token');
        storeToken(typeof token === 'string' ? token.trim() : '');
        onToken();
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
