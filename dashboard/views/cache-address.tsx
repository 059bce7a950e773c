import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { lookUpAddress } from '../../src/operations/management/api/cache-address.js';
import { Card, Failure } from '../components/parts.js';
import { QueryForm } from '../components/query-form.js';
import { requestJson } from '../data/request.js';
import { pastedUrl } from '../data/use-explanation.js';
import { usePolling } from '../data/use-polling.js';

const REFRESH_MS = 5_000;

/** What `cache URL` prints. */
export function CacheAddress({ query }: { query: URLSearchParams }): VNode {
  const [submissions, setSubmissions] = useState(0);
  const text = query.get('url') ?? '';
  const url = pastedUrl(text);
  const isValid = url?.protocol === 'http:' || url?.protocol === 'https:';
  return (
    <>
      <QueryForm
        query={query}
        onSubmit={() => {
          setSubmissions(submissions + 1);
        }}
      >
        <label class="grow">
          Why is this URL a hit or a miss?
          <input name="url" placeholder="https://shop.example.com/cart" />
        </label>
        <button class="primary">Look up</button>
      </QueryForm>
      {isValid && <Report url={url.href} version={String(submissions)} />}
      {text !== '' && !isValid && (
        <p class="notice error" role="alert">
          {text} is not an HTTP URL such as https://shop.example.com/cart.
        </p>
      )}
    </>
  );
}

function Report({ url, version }: { url: string; version: string }): VNode {
  const parameters = new URLSearchParams({ url }).toString();
  const { data, error } = usePolling<readonly string[]>(
    (signal) => {
      const query = <T,>(path: string, address: string): Promise<T> =>
        requestJson<T>(`${path}?${new URLSearchParams({ url: address }).toString()}`, signal);
      return lookUpAddress(url, {
        report: (address) => query('cache', address),
        explanation: (address) => query('explain', address),
      });
    },
    url,
    REFRESH_MS,
    version,
  );
  if (!data) return <Failure error={error} />;
  return (
    <Card title={url}>
      <div class="lines">
        {data.map((line, i) => (
          <p key={i}>{line}</p>
        ))}
        <a href={`#/explain?${parameters}`}>Explain its route</a>
      </div>
    </Card>
  );
}
