/**
 * The messages between a worker and its inspector process. The worker sends one request and waits for the reply. A
 * frame is two 32-bit lengths, JSON, and the bytes of a body.
 */
import type { WafMatch } from '../../../shared/ir/waf-finding.js';

/** The inspector's end of the socket. Its standard streams are closed, because libraries print request data there. */
export const CHANNEL_FD = 3;
export const FRAME_HEAD_BYTES = 8;

/** Where the library and the Core Rule Set are. */
export interface InspectorFiles {
  readonly library: string;
  /** A directory with `crs-setup.conf` and `rules`. Default: Debian's package. */
  readonly ruleSet?: string | undefined;
}

export interface RuleSource {
  /** A hash of the rest, so that equal policies share a rule set. */
  readonly key: string;
  readonly coreRuleSet: boolean;
  /** Loaded in order. Each counts its own lines in error messages. */
  readonly texts: readonly string[];
}

export interface LoadRequest extends RuleSource, InspectorFiles {
  readonly type: 'load';
  /** The key of a rule set that is no longer needed. */
  readonly evict?: string | undefined;
}

/** Its strings hold one byte in each character, as HTTP heads do. */
export interface Transaction {
  /** Random, so that a client cannot predict it. */
  readonly id: string;
  readonly flags: string;
  readonly client: string;
  readonly port: number;
  readonly method: string;
  readonly uri: string;
  readonly version: string;
  /** Name, value, … */
  readonly headers: readonly string[];
}

export interface InspectRequest extends Transaction {
  readonly type: 'inspect';
  readonly key: string;
}

export interface Verdict {
  /** 0 if no rule refuses the request. */
  readonly status: number;
  readonly location?: string | undefined;
  readonly matches: readonly WafMatch[];
}

export type InspectorRequest = LoadRequest | InspectRequest;
export type InspectorReply = (Verdict | { readonly problem: string }) & {
  /** The process has grown so much that it should be replaced. */
  readonly isFull?: true;
};

/** The frame without its body, which follows as it is. */
export function frameOf(message: InspectorRequest | InspectorReply, bodyBytes = 0): Buffer {
  const json = JSON.stringify(message);
  const length = Buffer.byteLength(json);
  const frame = Buffer.allocUnsafe(FRAME_HEAD_BYTES + length);
  frame.writeUInt32BE(length, 0);
  frame.writeUInt32BE(bodyBytes, 4);
  frame.write(json, FRAME_HEAD_BYTES);
  return frame;
}
