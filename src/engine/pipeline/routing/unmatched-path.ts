import { RESPONDED } from '../exchange/contracts/step-outcome.js';
import type { RequestStep } from '../exchange/exchange.js';
import { FieldList } from '../exchange/message/fields.js';
import { PlainResponseHead } from '../exchange/message/heads.js';

/** Ends the rule for the unmatched paths of an Ingress, with the response that a request without any rule gets. */
export const UNMATCHED_PATH: RequestStep = {
  run: (exchange) => {
    if (exchange.context.settings.answersHealthz === true && exchange.request.path === '/healthz')
      exchange.sendResponse(new PlainResponseHead(200, new FieldList(['content-length', '0']), 0));
    else exchange.refuse('no-route');
    return RESPONDED;
  },
};
