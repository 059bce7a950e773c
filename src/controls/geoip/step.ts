import type { CompiledControl, ControlStep } from '../../engine/pipeline/access/compiled-control.js';
import { DenialRecorder } from '../../engine/pipeline/access/denial-recorder.js';
import { locate } from '../../engine/pipeline/exchange/client-address/client-location.js';
import { directivesOf } from '../../engine/pipeline/exchange/caching/cache-directives.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../../engine/pipeline/exchange/steps/step-outcome.js';
import type { LimitExchange, StepExchange } from '../../engine/pipeline/exchange/exchange.js';
import { removeEverySpelling } from '../../engine/pipeline/exchange/message/field-spellings.js';
import type { CheckedConnection } from '../../engine/pipeline/exchange/connection-record.js';
import { describeLocation, type GeoControl, locationFilterOf } from './config.js';

/** Allows or denies requests and connections by the client's country and autonomous system. */
class GeoGuard implements CompiledControl {
  readonly #control: GeoControl;
  readonly #judge: ReturnType<typeof locationFilterOf>;
  readonly #denials: DenialRecorder;

  constructor(control: GeoControl, denials: DenialRecorder) {
    this.#control = control;
    this.#judge = locationFilterOf(control, locate);
    this.#denials = denials;
  }

  admit(exchange: LimitExchange): StepOutcome {
    const { key, rules, status } = this.#control;
    this.#denials.countRequest(exchange);
    const verdict = this.#judge(exchange.client);
    if ('values' in verdict)
      rules.forEach(({ header }, index) => {
        if (header !== undefined) passOn(exchange, header.toLowerCase(), verdict.values[index] ?? '');
      });
    if (verdict.isAllowed) return CONTINUE;
    if (!this.#denials.refusesRequest(exchange, describeLocation(this.#control, verdict))) return CONTINUE;
    if ('lacks' in verdict)
      exchange.refuse('invalid-configuration', `${key} has no usable ${verdict.lacks} database`);
    else exchange.refuse('location-denied', `the client's location is denied by ${key}`, { status });
    return RESPONDED;
  }

  allowsAddress(address: string, connection: CheckedConnection): boolean | undefined {
    this.#denials.countConnection(connection.route ?? '');
    const verdict = this.#judge({ address });
    if (verdict.isAllowed) return true;
    if (!this.#denials.refusesConnection(connection, address, describeLocation(this.#control, verdict)))
      return true;
    return 'lacks' in verdict ? undefined : false;
  }
}

function passOn(exchange: StepExchange, header: string, value: string): void {
  const { fields } = exchange.request;
  removeEverySpelling(fields, header);
  if (value !== '') fields.add(header, value);
  directivesOf(exchange).addLocation(header, value);
}

export const geoipStep: ControlStep<GeoControl> = {
  compile: (control, { onDenials }) => new GeoGuard(control, new DenialRecorder(control, onDenials)),
};
