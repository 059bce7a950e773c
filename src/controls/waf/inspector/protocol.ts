/**
 * The messages between the gateway and an inspector process. The gateway sends one request and waits for the reply. A
 * frame is two 32-bit lengths, JSON, and the bytes of a body.
 */
import type { WafMatch } from '../../../shared/ir/waf-finding.js';

/** The inspector's end of the socket. Its standard streams are closed, because libraries print request data there. */
export const CHANNEL_FD = 3;
/** With this argument, requests come from standard input, which is all that a synchronous caller can write to. */
export const FROM_STDIN = 'stdin';
export const FRAME_HEAD_BYTES = 8;

/** Where the library and the Core Rule Set are. */
export interface InspectorFiles {
  readonly library: string;
  /** A directory with `crs-setup.conf` and `rules`. Default: that of the image, or Debian's package. */
  readonly ruleSet?: string | undefined;
  /** The nice value of the workers. Default: that of the thread which starts the process. */
  readonly workerPriority?: number | undefined;
}

/** Where an image has the rule set that it was built with. */
export const IMAGE_RULE_SET = '/usr/local/share/coreruleset';

export interface Versions {
  readonly library: string;
  /** Undefined until the rule set has been loaded. */
  readonly ruleSet?: string | undefined;
}

export interface RuleSource {
  /** A hash of the rest, so that equal policies share a rule set. */
  readonly key: string;
  readonly coreRuleSet: boolean;
  /** Loaded in order. Each counts its own lines in error messages. */
  readonly texts: readonly string[];
  /** Such a pattern never matches. A firewall that fails open would otherwise lose all its other rules. */
  readonly allowsInvalidPatterns?: boolean;
}

/** Only the library, and optionally the Core Rule Set. */
export const withoutPolicy = (coreRuleSet: boolean): RuleSource => ({
  key: String(coreRuleSet),
  coreRuleSet,
  texts: [],
});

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
  /** Set if the body is compressed. */
  readonly decompression?: Decompression | undefined;
}

export interface Decompression {
  readonly maxBytes: number;
  /** The flags for inspecting the beginning of a body that is larger. Without them, such a body is not inspected. */
  readonly partialFlags: string | undefined;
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
  /** The decompressed body exceeds its limit. */
  readonly isOversized?: boolean;
  /** The size of a compressed body after decompression. */
  readonly plainBytes?: number | undefined;
}

/** ModSecurity has read the rules and rejects them: for one known `rule` of a policy, or for something `other`. */
export type Rejection = 'rule' | 'other';

export type InspectorRequest = LoadRequest | InspectRequest;
export type InspectorReply = (Verdict | { readonly problem: string; readonly rejection?: Rejection }) & {
  /** The process has grown so much that it should be replaced. */
  readonly isFull?: true;
  /** In the reply to a {@link LoadRequest}. */
  readonly versions?: Versions | undefined;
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
