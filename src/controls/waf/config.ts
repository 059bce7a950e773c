import type { AccessControl, KeyedControl } from '../../shared/ir/access-control.js';
import type { SecretBytes } from '../../shared/util/secret-bytes.js';

declare module '../../shared/ir/access-control.js' {
  interface AccessControlTypes {
    waf: Waf;
  }
}

/** Inspects requests with ModSecurity before a backend receives them. */
export interface Waf extends KeyedControl {
  readonly type: 'waf';
  /** The name in logs and metrics. */
  readonly name: string;
  readonly mode: 'block' | 'detect';
  readonly coreRuleSet: boolean;
  /** Where one of these four is absent, the setup file of the rule set decides. */
  readonly paranoiaLevel?: number | undefined;
  readonly threshold?: number | undefined;
  readonly allowedMethods?: readonly string[] | undefined;
  readonly allowedContentTypes?: readonly string[] | undefined;
  /** Accepted in addition to `allowedContentTypes` or its default. */
  readonly additionalContentTypes?: readonly string[] | undefined;
  readonly applications: readonly string[];
  readonly exclusions: readonly WafExclusion[];
  /** SecLang. That of a namespace has passed `restrictRules`. A rule may compare a header with a secret. */
  readonly rules?: SecretBytes;
  /** The limit for forms, JSON and XML, and for the fields of a multipart body. */
  readonly maxBodyBytes: number;
  /** The limit for all other bodies. */
  readonly maxUploadBytes: number;
  /** Which bodies above their limit are forwarded after their beginning was inspected. */
  readonly partialInspection: 'none' | 'uploads' | 'all';
  readonly failOpen: boolean;
  readonly inspectCacheHits: boolean;
  /** The rules see the host and path that the client sent. */
  readonly beforeRewrite: boolean;
  /** Its owner writes SecLang in an annotation, so exclusions are suggested in that form. */
  readonly isFromAnnotations?: boolean;
}

/** Turns off rules, or hides fields from them. Each part that is absent means "all". */
export interface WafExclusion {
  readonly host?: string | undefined;
  readonly path?: string | undefined;
  readonly rules?: readonly number[] | undefined;
  readonly tags?: readonly string[] | undefined;
  readonly arguments?: readonly string[] | undefined;
  readonly cookies?: readonly string[] | undefined;
  readonly headers?: readonly string[] | undefined;
}

/** The names that ModSecurity accepts in `ctl:ruleRemoveTargetById`. */
export const FIELD_NAME = /^[A-Za-z0-9_.$/:*[\]-]{1,128}$/;
export const HOST = /^[a-z0-9.-]{1,253}$/;
export const PATH = /^\/[A-Za-z0-9._~!$&'()*+,;=:@%/-]{0,1000}$/;
export const METHOD = /^[A-Z-]{1,32}$/;
export const MEDIA_TYPE = /^[a-z0-9.+-]{1,64}\/[a-z0-9.+-]{1,128}$/;

export function firewallsOf(controls: Iterable<AccessControl>): readonly Waf[] {
  return [...controls].filter((control) => control.type === 'waf');
}

/** A rule can turn blocking on for some requests. */
export function mayBlock(mode: Waf['mode'], rules = ''): boolean {
  return mode === 'block' || /ctl[\s\\:'"]+ruleEngine[\s\\='"]+On/i.test(rules);
}

const PROCESSES_PER_UPLOAD = 8;

/** How many of the inspector processes get the largest bodies. The library holds many copies of a body. */
export function uploadInspectors(processes: number): number {
  return Math.max(1, Math.floor(processes / PROCESSES_PER_UPLOAD));
}
