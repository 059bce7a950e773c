/** What authentication has found out about the sender of a request. */
export interface Caller {
  /** The user name, or `''` if there is none. */
  readonly user: string;
  /** name, value, …: the identity headers that the backend gets. */
  readonly identity: readonly string[];
  /**
   * Uniquely identifies the user. Absent if no credentials were accepted, and `''` if they were accepted but
   * do not identify a user.
   */
  readonly principal?: string | undefined;
  /** The request header that carried the credentials, if there is exactly one. */
  readonly credentialHeader?: string | undefined;
  /**
   * An authenticator has verified the client's `Authorization`, even if `credentialHeader` does not name it.
   */
  readonly isAuthorizationVerified?: boolean | undefined;
  /** A claim of the verified token, as text. */
  readonly claim?: ((name: string) => string | undefined) | undefined;
}

/** Merges the results of two authenticators that both allowed a request. The later user name wins. */
export function joinCallers(earlier: Caller | undefined, later: Caller): Caller {
  if (!earlier) return later;
  const authenticated = [earlier, later].filter(({ principal }) => principal !== undefined);
  const [only] = authenticated.length === 1 ? authenticated : [];
  return {
    user: later.user === '' ? earlier.user : later.user,
    identity: [...earlier.identity, ...later.identity],
    principal: jointPrincipal(authenticated),
    credentialHeader: only?.credentialHeader,
    isAuthorizationVerified: authenticated.some(hasVerifiedAuthorization),
    claim: later.claim ?? earlier.claim,
  };
}

export function hasVerifiedAuthorization({ credentialHeader, isAuthorizationVerified }: Caller): boolean {
  return credentialHeader === 'authorization' || isAuthorizationVerified === true;
}

/**
 * Combines the principals. If one authenticator could not identify a user, the result is `''` too, because
 * many users may share the credentials that the other one identified.
 */
function jointPrincipal(authenticated: readonly Caller[]): string | undefined {
  const principals = authenticated.map(({ principal }) => principal);
  if (principals.length < 2) return principals[0];
  return principals.includes('') ? '' : JSON.stringify(principals);
}

/** Whether an authenticator has set this header. `name` is in lower case. */
export function isVerifiedHeader(caller: Caller | undefined, name: string): boolean {
  return caller?.identity.some((text, index) => index % 2 === 0 && text === name) === true;
}
