/** The registry of controls for the workers. `definitions.ts` is its counterpart for the control plane. */

import type { ControlStep } from '../engine/pipeline/access/compiled-control.js';
import type { AccessControl, AccessControlTypes } from '../shared/ir/access-control.js';
import { authenticationStep, identityRemovalStep } from './authentication/step.js';
import { bodyLimitStep } from './body-limit/step.js';
import { directResponseStep } from './direct-response/step.js';
import { errorPagesStep } from './error-pages/step.js';
import { filterStep } from './filter/step.js';
import { headerAclStep } from './header-acl/step.js';
import { ipAclStep } from './ip-acl/step.js';
import { mirrorStep } from './mirror/step.js';
import {
  serverSnippetStep,
  snippetAuthStep,
  snippetBackendStep,
  snippetProxyHeadersStep,
  snippetsStep,
  underscoreHeadersStep,
} from './nginx/step.js';
import { rateLimitStep } from './rate-limit/step.js';
import { requestRewriterStep } from './request-rewriter/step.js';
import { requestRuleStep } from './request-rule/step.js';
import { responseRateStep } from './response-rate/step.js';
import { responseRewriterStep } from './response-rewriter/step.js';
import { wafStep } from './waf/step.js';

/** This does not compile if a configuration type has no step. */
export const STEPS: { readonly [T in AccessControl['type']]: ControlStep<AccessControlTypes[T]> } = {
  authentication: authenticationStep,
  'body-limit': bodyLimitStep,
  'error-pages': errorPagesStep,
  filter: filterStep,
  'fixed-answer': directResponseStep,
  'header-acl': headerAclStep,
  'identity-removal': identityRemovalStep,
  'ip-acl': ipAclStep,
  'rate-limit': rateLimitStep,
  'request-copies': mirrorStep,
  'request-rule': requestRuleStep,
  'response-rate': responseRateStep,
  'response-rewriter': responseRewriterStep,
  rewriter: requestRewriterStep,
  'server-snippet': serverSnippetStep,
  'snippet-auth': snippetAuthStep,
  'snippet-backend': snippetBackendStep,
  'snippet-proxy-headers': snippetProxyHeadersStep,
  snippets: snippetsStep,
  'underscore-headers': underscoreHeadersStep,
  waf: wafStep,
};

export function stepOfControl({ type }: Pick<AccessControl, 'type'>): ControlStep {
  return STEPS[type];
}
