import { type SessionPersistence, sessionSettingsOf } from '../../apis/gateway/session-persistence.js';
import { isUnsupported, writtenValue } from '../../apis/unsupported-value.js';
import { isFieldName } from '../policies/header-edits.js';
import type { RuleFault } from './http-rule.js';

/** The unsupported part of a session persistence (GEP-1619), if any. */
export function findSessionFault(session: SessionPersistence | undefined): RuleFault | undefined {
  if (!session) return undefined;
  const { type, cookie, cookieConfig, absoluteTimeout } = session;
  const { name, lifetimeType } = sessionSettingsOf(session);
  const unknown = [type, lifetimeType, cookie?.lifetimeType].find(isUnsupported);
  if (unknown !== undefined) {
    return fault(`sessionPersistence: "${writtenValue(unknown)}" is not supported`);
  }
  if (cookieConfig && type === 'Header') {
    return fault('sessionPersistence: cookieConfig is not allowed with type Header');
  }
  // A permanent cookie needs a time after which it ends.
  if (lifetimeType === 'Permanent' && absoluteTimeout === undefined) {
    return fault('sessionPersistence: lifetimeType Permanent requires absoluteTimeout');
  }
  // RFC 6265 section 4.1.1.
  if (cookie && /[^ -:<-~]/.test(cookie.path)) {
    return fault('sessionPersistence.cookie.path must be printable ASCII without ";"');
  }
  return name !== undefined && !isFieldName(name)
    ? fault('sessionPersistence.sessionName is not a valid cookie or header name')
    : undefined;
}

function fault(cause: string): RuleFault {
  return { reason: 'UnsupportedValue', cause };
}
