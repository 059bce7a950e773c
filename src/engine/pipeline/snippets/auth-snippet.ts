import { hidesParentSegment } from '../../../shared/formats/http/path-readings.js';
import type { Block, BlockSettings } from '../../../shared/ir/snippet.js';
import type { StepExchange } from '../exchange/exchange.js';
import type { Fields } from '../exchange/message/fields.js';
import type { RequestHead } from '../exchange/message/heads.js';
import { editHeaders, setProxyHeaders } from './header-edits.js';
import { SnippetRun, type SnippetState } from './snippet-state.js';
import { StatementRunner } from './statement-runner.js';
import { toTargetText } from './uri-text.js';
import { cpuMeter } from '../../../shared/util/cpu-meter.js';

/** One run of the snippet of an external authentication request. It continues between steps, so it starts the CPU meter itself. */
export class AuthSnippetRun {
  /** Set if the snippet decides by itself. It stands for the status of the authentication service. */
  readonly status: number | undefined;
  readonly #settings: BlockSettings;
  readonly #state: SnippetState;

  /** @param key the key of the authentication control */
  constructor(block: Block, key: string, exchange: StepExchange) {
    const state = SnippetRun.of(exchange).stateOf(key);
    const { uri, args } = state;
    const { reply, settings } = cpuMeter.run(exchange, () => new StatementRunner(block, state).run());
    // The snippet is about the authentication request, not the one to the backend.
    Object.assign(state, { uri, args });
    // `/public%2F..%2Fadmin` looks exempt, but a decoding backend serves `/admin`. The service decides about such a path.
    const isExemptionSafe = !hidesParentSegment(exchange.originalPath.split('?', 1)[0] ?? '');
    const status = reply && (reply.status >= 300 || isExemptionSafe) ? reply.status : undefined;
    this.status = status ?? (settings.isClosed === true ? 503 : undefined);
    this.#settings = settings;
    this.#state = state;
  }

  editRequest(request: RequestHead): void {
    const { inputHeaders = [], proxyHeaders = [], proxyTarget } = this.#settings;
    cpuMeter.run(this.#state.exchange, () => {
      if (proxyTarget) request.path = toTargetText(this.#state.expand(proxyTarget));
      editHeaders(request.fields, inputHeaders, this.#state);
      setProxyHeaders(request, proxyHeaders, this.#state);
    });
  }

  /** Applies `auth_request_set` to the response of the service. */
  exportVariables(status: number, fields: Fields): void {
    const state = this.#state;
    state.response = { status, received: fields, sent: fields };
    cpuMeter.run(state.exchange, () => {
      for (const { variable, value } of this.#settings.exports ?? [])
        state.set(variable, state.expand(value));
    });
    state.response = undefined;
  }
}
