import { expect } from 'chai';

import { PROBLEMS } from '../../../../src/shared/causes/object-problems.js';
import {
  aboutField,
  absentGrant,
  atField,
  joinMessages,
  mapProblems,
  renameFields,
  reportedAs,
} from '../../../../src/shared/causes/problem-message.js';
import { CAUSES } from '../../../../src/shared/causes/causes.js';

describe('the record of a problem', () => {
  const report = reportedAs(
    'Invalid',
    joinMessages([
      atField(
        'spec.a',
        absentGrant(
          { group: 'example.com', kind: 'Route', namespace: 'shop' },
          { group: '', kind: 'Service', namespace: 'auth', name: 'login' },
        ),
      ),
      aboutField('spec.b', 'is "x; spec.b: Secret a/b does not exist"'),
    ]),
  );

  it('takes from the reason only what its check has not stated', () => {
    expect(report.problems[0]).to.include({
      id: 'RefNotPermitted',
      field: 'spec.a',
      effect: PROBLEMS.RefNotPermitted.effect,
      fix: 'Add a ReferenceGrant in namespace auth, or correct one, with from: [{group: "example.com", kind: Route, namespace: shop}], to: [{group: "", kind: Service, name: login}].',
    });
    expect(report.problems[1]).to.include({ id: 'Invalid', field: 'spec.b', ...PROBLEMS.Invalid });
  });

  it('is the same in the Event that repeats a condition', () => {
    expect(reportedAs('NoEffect', report)).to.deep.equal(report);
  });

  it("leaves a user's text alone when its field is renamed", () => {
    expect(mapProblems(report, (one) => renameFields(one, () => '$&')).message).to.equal(
      '$&: no ReferenceGrant in namespace auth permits Service auth/login; $& is "x; spec.b: Secret a/b does not exist"',
    );
  });

  it('keeps the identity of a report that has not changed', () => {
    expect(mapProblems(report, (one) => one)).to.equal(report);
  });

  it('has a fix that needs no cluster', () => {
    const fixes = [...Object.values(PROBLEMS), ...Object.values(CAUSES)].map(
      ({ fix, standaloneFix = fix }) => standaloneFix,
    );
    expect(
      fixes.filter((fix) => /\bpods?\b|targetPort|NetworkPolic|kubectl|NodePort|gateway’s Service/.test(fix)),
    ).to.deep.equal([]);
  });
});
