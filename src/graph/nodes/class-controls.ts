/**
 * Sections of the configuration file whose entries a class can put before all its routes, by what names them among its
 * parameters; in the order in which they are asked.
 */
const SECTIONS = [
  ['errorPagesName', 'error_pages'],
  ['ipAclName', 'ip_acls'],
  ['rateLimiterName', 'rate_limiters'],
  ['responseRateName', 'response_rates'],
  ['authenticatorName', 'authenticators'],
  ['requestRewriterName', 'request_rewriters'],
  ['ruleName', 'rules'],
] as const;

/** Names of the entries that a class has chosen. */
export type ClassControls = Readonly<Partial<Record<(typeof SECTIONS)[number][0], string>>>;

/** What a class puts before all its routes, as `section/name`. */
export function controlsOfClass(parameters: ClassControls): readonly string[] {
  return SECTIONS.flatMap(([parameter, section]) => {
    const name = parameters[parameter];
    return name === undefined ? [] : [`${section}/${name}`];
  });
}
