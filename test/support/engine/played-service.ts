import { FieldList } from '../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainResponseHead, type RequestHead } from '../../../src/engine/pipeline/exchange/message/heads.js';
import { BodyChunk } from '../../../src/engine/pipeline/exchange/body/body-chunk.js';
import type {
  UpstreamHandler,
  UpstreamTarget,
} from '../../../src/engine/pipeline/exchange/backend/upstream.js';

/** A service that the test plays. */
export class PlayedService implements UpstreamTarget {
  readonly key = 'u';
  requests: RequestHead | undefined;
  body = '';
  aborted = false;
  handler: UpstreamHandler | undefined;
  unavailable = false;

  choose(): ReturnType<UpstreamTarget['choose']> {
    if (this.unavailable) return { cause: 'no-endpoint' as const, status: 503, reason: 'no endpoint' };
    const endpoint = { address: '10.0.0.9', port: 80 };
    return {
      endpoint,
      retire: () => undefined,
      close: () => undefined,
      open: ({ head, chunk }, handler) => {
        this.requests = head;
        this.body = chunk.view().toString();
        this.handler = handler;
        return {
          reused: false,
          endpoint,
          sendData: () => 0,
          sendTrailers: () => undefined,
          resume: () => undefined,
          tunnelEnd: () => undefined,
          abort: () => {
            this.aborted = true;
          },
        };
      },
    };
  }

  sendResponse(status: number, flat: string[] = [], body = ''): void {
    const bytes = Buffer.from(body);
    this.handler?.onUpstreamHead(
      new PlainResponseHead(status, new FieldList(flat)),
      new BodyChunk().set(bytes, 0, bytes.length, true),
    );
  }
}
