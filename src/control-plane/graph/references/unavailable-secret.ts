import { absentObject, detailed, type WithMessage } from '../../../shared/causes/problem-message.js';
import type { Libraries } from '../libraries.js';

/** Why the snapshot lacks a Secret (`namespace/name`). One that is not read may well exist. */
export function unavailableSecret(key: string, libraries: Libraries, field = ''): WithMessage {
  const absent = absentObject('Secret', key, field);
  if (libraries.isSecretRead?.(key) ?? true) return absent;
  return detailed(absent, {
    cause: `Secret ${key}${field && ` in ${field}`} is not read, because its namespace is not selected by kubernetes.secret_namespaces or secret_namespace_selector`,
    reference: { kind: 'Secret', key, state: 'unread' },
    fix: 'Let the gateway’s role read the namespace’s Secrets. Then label the namespace for kubernetes.secret_namespace_selector, or add it to secret_namespaces.',
  });
}
