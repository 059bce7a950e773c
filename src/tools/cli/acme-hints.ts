import { isOfKind } from '../../control-plane/apis/objects.js';
import { type FileProblem, problemNameOf } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { lineOf } from '../../control-plane/files/tracked-object.js';
import { wantsAutomaticCertificate } from '../../control-plane/graph/references/automatic-certificate.js';

const NOTE = {
  severity: 'note',
  message: 'asks for an automatic certificate, which needs --source; in a cluster, use cert-manager',
} as const;
const WARNING = {
  severity: 'warning',
  message: 'asks for an automatic certificate, which needs a listener with protocol HTTP for port 80',
} as const;

/** What `validate` says about listeners that use ACME. It cannot tell whether the files are meant for a cluster. */
export function acmeHints({ objects }: FilesState): readonly FileProblem[] {
  const listeners = [...objects.values()].flatMap(({ object, found }) =>
    isOfKind('Gateway', object) || isOfKind('ListenerSet', object)
      ? object.spec.listeners.map((listener, index) => ({ listener, index, object, found }))
      : [],
  );
  const hint = listeners.some(({ listener }) => listener.protocol === 'HTTP') ? NOTE : WARNING;
  return listeners
    .filter(({ listener }) => wantsAutomaticCertificate(listener))
    .map(({ index, object, found }) => {
      const path = `spec.listeners[${index}].tls.options`;
      return { ...hint, file: found.file, line: lineOf(found, path), object: problemNameOf(object), path };
    });
}
