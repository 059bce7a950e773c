import { readFileSync } from 'node:fs';

import { expect } from 'chai';
import { parseAllDocuments } from 'yaml';

import { KINDS } from '../../../../src/control-plane/apis/kinds.js';

interface Role {
  readonly kind: string;
  readonly rules?: readonly {
    readonly apiGroups: readonly string[];
    readonly resources: readonly string[];
    readonly verbs: readonly string[];
  }[];
}

const documents = parseAllDocuments(
  readFileSync(new URL('../../../../config/rbac/cluster-role.yaml', import.meta.url), 'utf8'),
);

describe('kinds', () => {
  it('may each be read by the role that is installed, and nothing else but the policies of other implementations may', () => {
    const rules = documents.flatMap((document) => (document.toJS() as Role).rules ?? []);
    const readable = rules
      .filter(({ verbs }) => verbs.includes('list') && verbs.includes('watch'))
      .flatMap(({ apiGroups, resources }) =>
        apiGroups.flatMap((group) => resources.map((resource) => `${group}/${resource}`)),
      );
    const isForeignPolicy = (name: string): boolean =>
      /(policies|authentications|plugins|backendconfigs)$/.test(name) &&
      KINDS.every(({ group }) => !name.startsWith(`${group}/`));
    expect(readable.filter((name) => !isForeignPolicy(name)).sort()).to.deep.equal(
      KINDS.map(({ group, plural }) => `${group}/${plural}`).sort(),
    );
  });
});
