import { RESPONDED } from '../exchange/steps/step-outcome.js';
import type { RequestStep } from '../exchange/exchange.js';

/** Ends the rule for the unmatched paths of an Ingress, with the response that a request without any rule gets. */
export const UNMATCHED_PATH: RequestStep = {
  run: (exchange) => {
    exchange.refuse('no-route');
    return RESPONDED;
  },
};
