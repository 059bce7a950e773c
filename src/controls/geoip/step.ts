import type { CompiledControl, ControlStep } from '../../engine/pipeline/access/compiled-control.js';
import { locate } from '../../engine/pipeline/exchange/client-address/client-location.js';
import { directivesOf } from '../../engine/pipeline/exchange/caching/cache-directives.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../../engine/pipeline/exchange/steps/step-outcome.js';
import type { StepExchange } from '../../engine/pipeline/exchange/exchange.js';
import { removeEverySpelling } from '../../engine/pipeline/exchange/message/field-spellings.js';
import { MAIN_FIELDS } from '../../shared/ir/geoip.js';
import { type GeoControl, restricts } from './config.js';

/** Allows or denies requests by the client's country and autonomous system. */
class GeoGuard implements CompiledControl {
  readonly #control: GeoControl;
  readonly #allowed: ReadonlySet<string>;
  readonly #denied: ReadonlySet<string>;

  constructor(control: GeoControl) {
    this.#control = control;
    // No country code is a number, so one set holds both kinds.
    this.#allowed = new Set(control.rules.flatMap(({ allow }) => allow));
    this.#denied = new Set(control.rules.flatMap(({ deny }) => deny));
  }

  admit(exchange: StepExchange): StepOutcome {
    const { key, rules, status } = this.#control;
    let isAllowed = this.#allowed.size === 0;
    let isDenied = false;
    for (const rule of rules) {
      const found = locate(exchange.client, MAIN_FIELDS[rule.database]);
      const value = found ?? '';
      if (found === undefined && restricts(rule)) {
        exchange.refuse('invalid-configuration', `${key} has no usable ${rule.database} database`);
        return RESPONDED;
      }
      if (rule.header !== undefined) passOn(exchange, rule.header.toLowerCase(), value);
      isAllowed ||= this.#allowed.has(value);
      isDenied ||= this.#denied.has(value);
    }
    if (isAllowed && !isDenied) return CONTINUE;
    exchange.refuse('location-denied', `the client's location is denied by ${key}`, { status });
    return RESPONDED;
  }
}

function passOn(exchange: StepExchange, header: string, value: string): void {
  const { fields } = exchange.request;
  removeEverySpelling(fields, header);
  if (value !== '') fields.add(header, value);
  directivesOf(exchange).addLocation(header, value);
}

export const geoipStep: ControlStep<GeoControl> = {
  compile: (control) => new GeoGuard(control),
};
