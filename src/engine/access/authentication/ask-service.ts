import type { RequestHead } from '../../exchange/message/heads.js';
import { Piece } from '../../exchange/body/piece.js';
import {
  AnswerCall,
  type AnswerCallOptions,
  type ServiceAnswer,
  type ServiceFault,
} from '../../exchange/attempts/service-call.js';
import { CERTAIN, isUnavailable, type UpstreamTarget } from '../../exchange/contracts/upstream.js';

/** Asks one endpoint of a service for something, without a body. Never rejects. */
export function askService(
  upstream: UpstreamTarget | undefined,
  head: RequestHead,
  options: Omit<AnswerCallOptions, 'done'>,
): Promise<ServiceAnswer | ServiceFault> {
  const connector = upstream?.choose(undefined, undefined) ?? NOBODY;
  if (isUnavailable(connector))
    return Promise.resolve({ status: connector.status, detail: connector.reason });
  return new Promise((done) => {
    new AnswerCall({ ...options, done }).begin(connector, {
      head,
      piece: new Piece().clear(true),
      reuse: CERTAIN,
    });
  });
}

const NOBODY = { status: 503, reason: 'the service is not configured' };
