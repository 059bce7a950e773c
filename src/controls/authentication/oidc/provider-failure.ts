import { isRecord } from '../../../shared/util/is-record.js';
import { messageOf } from '../../../shared/util/errors.js';

/** What to do about the error codes of RFC 6749 sections 4.1.2.1 and 5.2. */
const FIXES: ReadonlyMap<string, string> = new Map([
  ['invalid_client', 'Check the client ID and the client secret.'],
  [
    'unauthorized_client',
    'Check the client ID and the client secret, and allow the authorization code flow.',
  ],
  [
    'invalid_grant',
    'Sign in again. If this repeats, check that the redirect URI is registered for the client.',
  ],
  ['redirect_uri_mismatch', 'Register the redirect URI for the client.'],
  ['invalid_scope', 'Check the scopes.'],
]);

/** Why a call to the provider failed, in words for the error page. It never contains a token. */
export class ProviderFailure extends Error {
  readonly status: number;
  /** The provider's OAuth error code; `''` if it gave none. */
  readonly code: string;

  constructor(status: number, message: string, code = '') {
    super(message);
    this.status = status;
    this.code = code;
  }

  static of(error: unknown): ProviderFailure {
    const own = ownFailureIn(error);
    if (own) return own;
    const { code, description } = oauthErrorOf(error);
    if (code === '') {
      const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
      const fix = 'Check the issuer, the client ID and the clocks.';
      return new ProviderFailure(
        502,
        `The identity provider's response is invalid: ${messageOf(cause)}. ${fix}`,
      );
    }
    const message = `The identity provider responded with ${code}${description}. ${FIXES.get(code) ?? ''}`;
    return new ProviderFailure(code === 'access_denied' ? 403 : 502, message.trim(), code);
  }

  /** Adds the client authentication method to an error that it may have caused. */
  withClientAuthMethod(method: string): ProviderFailure {
    if (this.code !== 'invalid_client' && this.code !== 'unauthorized_client') return this;
    const advice = `The client authentication method was ${method}. It must be the one that is registered for the client.`;
    return new ProviderFailure(this.status, `${this.message} ${advice}`, this.code);
  }

  static ofDiscovery(error: unknown, issuer: string, problem: string): ProviderFailure {
    const fix = `Set the issuer to the value of "issuer" in the provider's /.well-known/openid-configuration.`;
    return (
      ownFailureIn(error) ?? new ProviderFailure(503, `Discovery of ${issuer} failed: ${problem}. ${fix}`)
    );
  }
}

/** The policy does not list the origin of an endpoint, so it was not called. */
export class UnlistedOrigin extends ProviderFailure {}

/** The library wraps what its `fetch` throws. */
function ownFailureIn(error: unknown): ProviderFailure | undefined {
  if (error instanceof ProviderFailure) return error;
  return error instanceof Error ? ownFailureIn(error.cause) : undefined;
}

function oauthErrorOf(error: unknown): { readonly code: string; readonly description: string } {
  const { error: code, error_description: text, status } = isRecord(error) ? error : {};
  // RFC 6749 section 5.2: wrong Basic credentials get a 401 with a challenge.
  if (typeof code !== 'string') return { code: status === 401 ? 'invalid_client' : '', description: '' };
  return {
    code: code.slice(0, 100),
    description: typeof text === 'string' ? ` (${text.slice(0, 500)})` : '',
  };
}
