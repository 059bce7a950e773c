import { hidesParentSegment } from '../../../shared/formats/http/path-readings.js';
import type { Block, BlockSettings } from '../../../shared/ir/snippet.js';
import type { SnippetExchange } from '../../pipeline/exchange/exchange.js';
import type { FieldList, Fields } from '../../pipeline/exchange/message/fields.js';
import type { RequestHead } from '../../pipeline/exchange/message/heads.js';
import { editHeaders, setProxyHeaders, isEditable } from './header-edits.js';
import { SnippetRun, type SnippetState, type Selection } from './snippet-state.js';
import { StatementRunner } from './statement-runner.js';
import { toTargetText, toHeaderText } from './uri-text.js';
import { cpuMeter } from '../../../shared/util/cpu-meter.js';
import type { ServiceResponse } from '../../pipeline/exchange/attempts/service-call.js';

/** One run of the snippet of an external authentication request. It continues between steps, so it starts the CPU meter itself. */
export class AuthSnippetRun {
  /** Set if the snippet decides by itself. It stands for the status of the authentication service. */
  readonly status: number | undefined;
  readonly #settings: BlockSettings;
  readonly #state: SnippetState;
  readonly #selection: Selection | undefined;
  readonly #claims: FieldList | undefined;

  /**
   * @param key the key of the authentication control
   * @param claims the client's values of the headers that the service returns
   */
  constructor(block: Block, key: string, exchange: SnippetExchange, claims?: FieldList) {
    const state = SnippetRun.of(exchange).stateOf(key);
    this.#state = state;
    this.#claims = claims;
    const { uri, args } = state;
    const { reply, settings } = this.#withClaims(() => new StatementRunner(block, state).run());
    // The snippet is about the authentication request, not the one to the backend.
    state.uri = uri;
    state.args = args;
    // `/public%2F..%2Fadmin` looks exempt, but a decoding backend serves `/admin`. The service decides about such a path.
    const status =
      reply && (reply.status >= 300 || !hidesParentSegment(exchange.originalPath)) ? reply.status : undefined;
    this.status = status ?? (settings.isClosed === true ? 503 : undefined);
    this.#settings = settings;
    this.#selection = state.run.selected.get(`snippets${key.slice(key.indexOf('/'))}`);
  }

  editRequest(request: RequestHead): void {
    const { inputHeaders = [], proxyHeaders = [], proxyTarget } = this.#settings;
    this.#withClaims(() => {
      if (proxyTarget) request.path = toTargetText(this.#state.expand(proxyTarget));
      editHeaders(request.fields, inputHeaders, this.#state);
      setProxyHeaders(request, proxyHeaders, this.#state);
    });
  }

  /** Other snippets of the namespace share the state, and must not see the claims. */
  #withClaims<T>(run: () => T): T {
    const state = this.#state;
    const { requestFields } = state;
    state.requestFields = withClaims(requestFields, this.#claims);
    try {
      return cpuMeter.run(state.exchange, run);
    } finally {
      state.requestFields = requestFields;
    }
  }

  exportVariables(response: ServiceResponse): void {
    exportVariables(response, this.#settings, this.#state);
  }

  /** The value of a variable, for a URL. */
  readonly variable = (name: string): string =>
    cpuMeter.run(this.#state.exchange, () => toTargetText(this.#state.get(name.toLowerCase())));

  /** The values that the location of the same policy gives these headers. */
  identity(names: readonly string[]): readonly string[] {
    return this.#selection && names.length > 0 ? expandIdentity(names, this.#selection) : [];
  }
}

/** The headers as an authentication service sees them. */
function withClaims(fields: Fields, claims: FieldList | undefined): Fields {
  if (!claims) return fields;
  const all = fields.toList();
  claims.forEach((name, value) => {
    if (!fields.has(name)) all.add(name, value);
  });
  return all;
}

/** Applies `auth_request_set` to the response of a service. */
export function exportVariables(
  { status, fields }: ServiceResponse,
  settings: BlockSettings,
  state: SnippetState,
): void {
  state.response = { status, received: fields, sent: fields };
  cpuMeter.run(state.exchange, () => {
    for (const { variable, value } of settings.exports ?? []) state.set(variable, state.expand(value));
  });
  state.response = undefined;
}

/** Evaluates `proxy_set_header` for identity headers, which later steps need. Returns alternating names and values. */
export function expandIdentity(names: readonly string[], { settings, state }: Selection): readonly string[] {
  const edits = (settings.proxyHeaders ?? []).filter(({ name }) => names.includes(name) && isEditable(name));
  const { isAdmitted } = state;
  // `$remote_user` must not be a name that the client only claims.
  state.isAdmitted = true;
  const identity = cpuMeter.run(state.exchange, () =>
    edits.flatMap(({ name, value }) => {
      const text = toHeaderText(state.expand(value));
      return text === '' ? [] : [name, text];
    }),
  );
  state.isAdmitted = isAdmitted;
  return identity;
}
