import type { SubQuery } from '../provider.js';
import type { QueryRequest } from '../query/database-request.js';

const FORM = 'application/x-www-form-urlencoded';

/** The parameters of a request. As in InfluxDB, form parameters take precedence over URL parameters. */
export class InfluxForm {
  readonly #request: QueryRequest;
  readonly #address: URLSearchParams;
  readonly #form: URLSearchParams | undefined;

  constructor(request: QueryRequest) {
    this.#request = request;
    this.#address = new URLSearchParams(request.search);
    this.#form = request.body && new URLSearchParams(request.body.toString());
  }

  /** A body that is not a form cannot be interpreted here. */
  get isReadable(): boolean {
    return !this.#form || this.#request.contentType.startsWith(FORM);
  }

  get(name: string): string {
    return this.#form?.get(name) ?? this.#address.get(name) ?? '';
  }

  /** Every parameter but the query, sorted. */
  get others(): readonly (readonly [name: string, value: string])[] {
    return [...(this.#form ?? []), ...this.#address]
      .filter(([name]) => name !== 'q')
      .sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
  }

  /** The same request with another query. */
  toSubQuery(query: string): SubQuery {
    const { path } = this.#request;
    const isInForm = this.#form?.has('q') === true;
    const [address, form] = [new URLSearchParams(this.#address), new URLSearchParams(this.#form)];
    address.delete('q');
    (isInForm ? form : address).set('q', query);
    return {
      path: address.size > 0 ? `${path}?${address.toString()}` : path,
      body: this.#form && Buffer.from(form.toString()),
    };
  }
}
