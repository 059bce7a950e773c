import type { RequestHead } from '../message/heads.js';
import { BodyChunk } from '../body/body-chunk.js';
import {
  BufferedCall,
  type BufferedCallOptions,
  type ServiceResponse,
  type ServiceFault,
} from './service-call.js';
import { CERTAIN, isUnavailable, type UpstreamTarget } from '../contracts/upstream.js';

/** Sends one request to an endpoint of a service. Never rejects. */
export function callService(
  upstream: UpstreamTarget | undefined,
  head: RequestHead,
  options: Omit<BufferedCallOptions, 'done'>,
  body?: Buffer,
): Promise<ServiceResponse | ServiceFault> {
  const connector = upstream?.choose(undefined, undefined) ?? NOBODY;
  if (isUnavailable(connector))
    return Promise.resolve({ status: connector.status, detail: connector.reason });
  return new Promise((done) => {
    new BufferedCall({ ...options, done }).begin(connector, {
      head,
      chunk: body ? new BodyChunk().set(body, 0, body.length, true) : new BodyChunk().clear(true),
      reuse: CERTAIN,
    });
  });
}

const NOBODY = { status: 503, reason: 'the service is not configured' };
