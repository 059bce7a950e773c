import { useEffect, useState } from 'preact/hooks';

/** The fragment of the URL: `#/VIEW/ID?QUERY`. */
export interface Location {
  readonly view: string;
  readonly id: string;
  readonly query: URLSearchParams;
}

function current(): Location {
  const [path = '', ...search] = location.hash.slice(2).split('?');
  const [view = '', ...id] = path.split('/');
  return { view, id: id.join('/'), query: new URLSearchParams(search.join('?')) };
}

export function useLocation(): Location {
  const [value, setValue] = useState(current);
  useEffect(() => {
    const update = (): void => {
      setValue(current());
    };
    addEventListener('hashchange', update);
    return () => {
      removeEventListener('hashchange', update);
    };
  }, []);
  return value;
}

/** Changes parameters of the current view without adding a history entry. An empty value removes a parameter. */
export function setQuery(changes: Readonly<Record<string, string>>): void {
  const { query } = current();
  for (const [name, value] of Object.entries(changes)) {
    if (value === '') query.delete(name);
    else query.set(name, value);
  }
  const [path = ''] = location.hash.slice(2).split('?');
  history.replaceState(history.state, '', `#/${path}${query.size > 0 ? `?${query.toString()}` : ''}`);
  dispatchEvent(new HashChangeEvent('hashchange'));
}

/** Submit handler that stores the fields of a form in the URL. */
export function submitToQuery(event: SubmitEvent & { readonly currentTarget: HTMLFormElement }): void {
  event.preventDefault();
  const fields = [...new FormData(event.currentTarget)];
  const values = fields.map(
    ([name, value]) => [name, typeof value === 'string' ? value.trim() : ''] as const,
  );
  setQuery({ ...Object.fromEntries(values), page: '' });
}
