import type { RequestHead } from '../message/heads.js';
import {
  BufferedCall,
  type BufferedCallOptions,
  type ServiceResponse,
  type ServiceFault,
} from './service-call.js';
import type { UpstreamTarget } from '../backend/upstream.js';

/** Sends one request to a service. Never rejects. */
export function callService(
  upstream: UpstreamTarget | undefined,
  head: RequestHead,
  options: Omit<BufferedCallOptions, 'done'>,
  body?: Buffer,
): Promise<ServiceResponse | ServiceFault> {
  return new Promise((done) => {
    const unavailable = upstream
      ? new BufferedCall({ ...options, done }).begin({ upstream, headFor: () => head, body })
      : NOBODY;
    if (unavailable) done({ status: unavailable.status, detail: unavailable.reason });
  });
}

const NOBODY = { status: 503, reason: 'the service is not configured' };
