import { readdirSync, readFileSync } from 'node:fs';

import { expect } from 'chai';

import type { OpenApiSchema } from '../../hack/crds/open-api.js';
import { schemasOfCrd } from '../../hack/crds/schemas-of-crd.js';
import { TRICKSTER_GROUP } from '../../src/control-plane/apis/groups.js';
import { KINDS } from '../../src/control-plane/apis/kinds.js';
import { mergeStatus } from '../../src/control-plane/status/merge-status.js';
import { schemaViolations } from '../support/schema-violations.js';
import { CONTROLLER_NAME } from '../support/translation/settings.js';
import { readCase, runCase } from './golden-case.js';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

/** The API server rejects a status as a whole if one field is invalid. */
describe('the planned statuses of the golden cases', function () {
  this.timeout(60_000);
  let schemas: Record<string, OpenApiSchema | undefined>;

  before(() => {
    schemas = JSON.parse(read('../support/gateway-api-1.7.1.statuses.json')) as typeof schemas;
    for (const { kind, group, plural } of KINDS)
      if (group === TRICKSTER_GROUP)
        schemas[kind] = schemasOfCrd(read(`../../crds/${plural}.${group}.yaml`)).status;
  });

  it('are valid under their CRDs', () => {
    const files = readdirSync(new URL('./testdata/', import.meta.url)).filter((one) =>
      one.endsWith('.in.yaml'),
    );
    const written = files.flatMap((file) => {
      const one = readCase(read(`./testdata/${file}`));
      return runCase(one, one.objects).statuses.flatMap((planned) => {
        const status = mergeStatus(undefined, planned, { controllerName: CONTROLLER_NAME, now: 0 });
        // Ingress is built in, and has no CRD.
        return status && planned.object.kind !== 'Ingress'
          ? [{ file, ...planned.object, json: JSON.stringify(status) }]
          : [];
      });
    });
    expect(
      written.flatMap(({ file, kind, name, json }) =>
        schemaViolations(JSON.parse(json), schemas[kind]!, `${file}: ${kind} ${name}: status`),
      ),
    ).to.deep.equal([]);
    expect(written.filter(({ json }) => json.includes('"kind":"IngressClass"'))).not.to.be.empty;
  });

  it('would be invalid with the implied Gateway of Ingresses as an ancestor', () => {
    const status = { ancestors: [{ ancestorRef: { namespace: 'ingress:', name: 'nginx' } }] };
    expect(schemaViolations(status, schemas['BackendTLSPolicy']!)).to.include(
      '.ancestors[0].ancestorRef.namespace: "ingress:" violates pattern',
    );
  });
});
