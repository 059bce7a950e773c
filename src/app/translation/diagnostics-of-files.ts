import { DRY_RUN_CONTROLS } from '../../controls/dry-run-controls.js';
import { Diagnostics, type DiagnosticSources } from '../../operations/diagnostics/diagnostics.js';

/** The diagnostics of a translation that no gateway serves, and that has therefore seen no traffic. */
export function diagnosticsOfFiles(served: ReturnType<DiagnosticSources['served']>): Diagnostics {
  const none = (): never[] => [];
  return new Diagnostics({
    isStandalone: false,
    served: () => served,
    inputProblems: none,
    failures: none,
    impaired: none,
    tiers: none,
    storing: none,
    now: Date.now,
    controls: DRY_RUN_CONTROLS,
    assumesEndpoints: true,
  });
}
