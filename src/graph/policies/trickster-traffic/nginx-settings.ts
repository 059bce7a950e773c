import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import { parseDirectives, type Directive } from '../../../snippets/parse-directives.js';
import { type CompiledSnippets, compileSnippets } from '../../../snippets/compile-snippets.js';
import { describeSnippetProblem } from '../../../snippets/describe-problem.js';
import type { Scope } from '../../context.js';
import type { SettingsReading } from './settings-reading.js';

type NginxSpec = NonNullable<TricksterTrafficPolicy['spec']['nginx']>;

/** `spec.nginx` with its snippets compiled. */
export interface NginxSettings extends Pick<NginxSpec, 'cors' | 'dropUnderscoreHeaders'> {
  /** Absent if there is no snippet for the requests themselves. */
  readonly program?: CompiledSnippets['program'];
  readonly auth?: CompiledSnippets['auth'];
  /** Names the first directive that is not applied. */
  readonly warning?: string;
}

export function readNginxSettings(
  spec: NginxSpec,
  { libraries }: Pick<Scope, 'libraries'>,
): SettingsReading<NginxSettings> {
  const { httpSnippet, serverSnippets, locationSnippet, authSnippet, ...flags } = spec;
  const errors: string[] = [];
  const parse = (field: string, text = ''): readonly Directive[] => {
    const parsed = parseDirectives(text);
    if ('directives' in parsed) return parsed.directives;
    errors.push(`spec.nginx.${field} has a syntax error: ${parsed.error}`);
    return [];
  };
  const snippets = {
    maps: parse('httpSnippet', httpSnippet),
    servers: (serverSnippets ?? []).map(({ hostnames = [], snippet, routedPaths = [] }, index) => ({
      hostnames,
      routedPaths,
      directives: parse(`serverSnippets[${index}].snippet`, snippet),
    })),
    location: parse('locationSnippet', locationSnippet),
    auth: parse('authSnippet', authSnippet),
  };
  if (errors.length > 0) return { unresolved: errors.join('; ') };
  const { program, auth, problems } = compileSnippets(snippets, (pattern) => libraries.regexProblem(pattern));
  const [problem] = problems;
  return {
    settings: {
      ...flags,
      ...((httpSnippet ?? serverSnippets ?? locationSnippet) !== undefined && { program }),
      ...(authSnippet !== undefined && { auth }),
      ...(problem && { warning: `spec.nginx ${describeSnippetProblem(problem)}` }),
    },
  };
}
