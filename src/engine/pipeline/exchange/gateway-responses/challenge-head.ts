import { FieldList } from '../message/fields.js';
import { PlainResponseHead, type ResponseHead } from '../message/heads.js';

/** The head of the response to an ACME HTTP-01 challenge (RFC 8555 section 8.3). */
export function challengeHead({ length }: string): ResponseHead {
  const fields = ['content-type', 'application/octet-stream', 'cache-control', 'no-store'];
  return new PlainResponseHead(200, new FieldList([...fields, 'content-length', String(length)]), length);
}
