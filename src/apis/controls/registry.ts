import { authentication } from './definitions/authentication.js';
import { bodyLimit } from './definitions/body-limit.js';
import { directResponse } from './definitions/direct-response.js';
import { errorPages } from './definitions/error-pages.js';
import { headerAcl } from './definitions/header-acl.js';
import { ipAcl } from './definitions/ip-acl.js';
import { mirror } from './definitions/mirror.js';
import { rateLimit } from './definitions/rate-limit.js';
import { requestRewriter } from './definitions/request-rewriter.js';
import { requestRule } from './definitions/request-rule.js';
import { responseRate } from './definitions/response-rate.js';
import { responseRewriter } from './definitions/response-rewriter.js';

/** Every control. Those of one stage run in this order. */
export const CONTROLS = [
  ipAcl,
  headerAcl,
  // Limits run before authentication, to slow down password guessing.
  rateLimit,
  bodyLimit,
  responseRate,
  authentication,
  errorPages,
  requestRewriter,
  requestRule,
  responseRewriter,
  mirror,
  directResponse,
] as const;

export type KnownControl = (typeof CONTROLS)[number];
