import { STATUS_CODES } from '../../../../shared/util/process/node-http.js';
import { FieldBlock, FieldList } from '../message/fields.js';
import { PlainResponseHead } from '../message/heads.js';

export interface GatewayResponse {
  readonly head: PlainResponseHead;
  readonly body: Buffer;
}

interface Prepared {
  readonly block: FieldBlock;
  readonly body: Buffer;
}

const prepared: (Prepared | undefined)[] = [];

/** The gateway's own error response: the status text and the cause as plain text, and never cached. */
export function gatewayResponse(status: number, cause = ''): GatewayResponse {
  const { block, body } =
    cause === '' ? (prepared[status] ??= prepare(status)) : prepare(status, `${cause}\n`);
  return { head: new PlainResponseHead(status, new FieldList([], block), body.length), body };
}

function prepare(status: number, more = ''): Prepared {
  const body = Buffer.from(`${status} ${STATUS_CODES[status] ?? 'Error'}\n${more}`, 'latin1');
  const block = new FieldBlock([
    'content-type',
    'text/plain; charset=utf-8',
    'content-length',
    String(body.length),
    'cache-control',
    'no-store',
  ]);
  return { block, body };
}
