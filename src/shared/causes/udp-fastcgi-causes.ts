import type { CauseTable } from './cause.js';

/** Why a UDP session or a FastCGI request ends. */
export const UDP_FASTCGI_CAUSES = {
  'fastcgi-invalid-response': {
    status: 502,
    error: 'http_protocol_error',
    text: 'the FastCGI response is invalid',
    fix: "Check that the Service's port speaks FastCGI, and which headers the script sends.",
  },
  'fastcgi-length-required': {
    status: 411,
    text: 'a request body without a length is too large for FastCGI',
    fix: 'Send `Content-Length`, or raise `engine.memory_budget_bytes`.',
  },
  'fastcgi-memory-budget': {
    status: 503,
    text: 'the memory budget has no room for a request body without a length',
    fix: 'Send `Content-Length`, or raise `engine.memory_budget_bytes`.',
  },
  'fastcgi-script-abandoned': {
    text: 'a script went on for too long after its complete response',
    fix: 'Call `fastcgi_finish_request()` before the remaining work, or set `ignore_user_abort`.',
  },
} as const satisfies CauseTable;
