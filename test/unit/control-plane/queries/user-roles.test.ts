import { readFileSync } from 'node:fs';

import { expect } from 'chai';
import { parseAllDocuments } from 'yaml';

interface Role {
  readonly metadata: { readonly labels: Readonly<Record<string, string>> };
  readonly rules: readonly { readonly resources: readonly string[]; readonly verbs: readonly string[] }[];
}

const ROLES = parseAllDocuments(readFileSync('config/rbac/user-roles.yaml', 'utf8')).map(
  (one) => one.toJS() as Role,
);

function grantsOf(builtIn: string): readonly string[] {
  return ROLES.filter(
    ({ metadata }) => metadata.labels[`rbac.authorization.k8s.io/aggregate-to-${builtIn}`] === 'true',
  )
    .flatMap(({ rules }) => rules)
    .flatMap(({ resources, verbs }) =>
      resources.flatMap((resource) => verbs.map((verb) => `${verb} ${resource}`)),
    );
}

describe('the roles for teams', () => {
  it('let view read the policies, but change nothing and read no query', () => {
    expect(grantsOf('view')).to.include.members([
      'list trickstercachepolicies',
      'list trickstertrafficpolicies',
    ]);
    expect(
      grantsOf('view').filter((grant) => !/^(get|list|watch) (?!tricksterqueries)\w+$/.test(grant)),
    ).to.deep.equal([]);
  });

  for (const role of ['edit', 'admin'])
    it(`let ${role} run queries and write policies, but write no status and no Gateway`, () => {
      const queries = ['create', 'watch', 'delete'].map((verb) => `${verb} tricksterqueries`);
      expect(grantsOf(role)).to.include.members([
        ...queries,
        'create trickstertrafficpolicies',
        'get httproutes',
      ]);
      expect(
        grantsOf(role).filter((grant) => /[/*]|(create|update|patch) gateways/.test(grant)),
      ).to.deep.equal([]);
    });
});
