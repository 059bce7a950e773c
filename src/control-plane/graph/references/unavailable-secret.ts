import { absentObject, detailed, type WithMessage } from '../../../shared/causes/problem-message.js';
import type { Libraries } from '../libraries.js';

/** Why the snapshot lacks a Secret (`namespace/name`). One that is not read may well exist. */
export function unavailableSecret(key: string, libraries: Libraries, field = ''): WithMessage {
  const absent = absentObject('Secret', key, field);
  if (libraries.isSecretRead?.(key) ?? true) return absent;
  return detailed(absent, {
    cause: `Secret ${key}${field && ` in ${field}`} is not read, because its namespace is not in kubernetes.secret_namespaces`,
    reference: { kind: 'Secret', key, state: 'unread' },
    fix: 'Add the namespace to kubernetes.secret_namespaces, and let the gateway’s role read its Secrets.',
  });
}
