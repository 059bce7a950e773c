import type { FileProblem } from '../../control-plane/files/file-problem.js';
import type { Options } from '../../options/options.js';

/** JWT authenticators of the configuration file that accept the tokens of every application of their issuer. */
export function authenticatorWarnings({ authenticators }: Options, file = ''): readonly FileProblem[] {
  return Object.entries(authenticators).flatMap(([name, { provider, jwt }]) => {
    const checks = [...(jwt?.audiences ?? []), ...Object.keys(jwt?.required_claims ?? {})];
    if (provider !== 'jwt' || checks.length > 0) return [];
    const message =
      'checks neither audiences nor required_claims, so it accepts tokens that were issued for other applications';
    return [{ severity: 'warning', file, path: `authenticators.${name}.jwt`, message } as const];
  });
}
