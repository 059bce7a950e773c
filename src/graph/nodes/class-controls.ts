/**
 * The sections of the configuration file whose entries a class can apply to all its routes, by the class
 * parameter that selects them. Listed in the order in which the controls run.
 */
export const CLASS_CONTROLS = [
  {
    section: 'error_pages',
    parameter: 'error_pages_name',
    field: 'errorPagesName',
    meaning: 'The error pages for all routes of the class. Policies override them per status.',
  },
  {
    section: 'ip_acls',
    parameter: 'ip_acl_name',
    field: 'ipAclName',
    meaning: 'The [IP ACL](../guides/class-controls.md) for all routes of the class.',
  },
  {
    section: 'rate_limiters',
    parameter: 'rate_limiter_name',
    field: 'rateLimiterName',
    meaning: 'The rate limiter, shared by all routes of the class.',
  },
  {
    section: 'response_rates',
    parameter: 'response_rate_name',
    field: 'responseRateName',
    meaning: 'The bandwidth limit for each response, on all routes of the class.',
  },
  {
    section: 'authenticators',
    parameter: 'authenticator_name',
    field: 'authenticatorName',
    meaning: 'The [authenticator](../guides/class-controls.md#authenticators) for all routes of the class.',
  },
  {
    section: 'request_rewriters',
    parameter: 'req_rewriter_name',
    field: 'requestRewriterName',
    meaning: 'The rewriter for all requests that pass access control.',
  },
  {
    section: 'rules',
    parameter: 'rule_name',
    field: 'ruleName',
    meaning:
      'The [rule](../guides/class-controls.md#rules) that conditionally rewrites or redirects requests.',
  },
] as const;

/** Names of the entries that a class has chosen. */
export type ClassControls = Readonly<Partial<Record<(typeof CLASS_CONTROLS)[number]['field'], string>>>;

/** The controls that a class applies to all its routes, as `section/name`. */
export function controlsOfClass(parameters: ClassControls): readonly string[] {
  return CLASS_CONTROLS.flatMap(({ field, section }) => {
    const name = parameters[field];
    return name === undefined ? [] : [`${section}/${name}`];
  });
}
