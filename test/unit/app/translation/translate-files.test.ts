import { expect } from 'chai';

import {
  createSnapshotTranslator,
  translateSnapshot,
} from '../../../../src/app/translation/translate-files.js';
import { servingControllers } from '../../../../src/app/translation/translation-settings.js';
import { readFiles, STANDARD_INPUT } from '../../../../src/control-plane/files/read-files.js';
import { parseOptions } from '../../../../src/options/parse-options.js';
import * as k8s from '../../../support/manifests.js';

describe('createSnapshotTranslator', () => {
  const plain = parseOptions('', 'the test');
  const options = servingControllers(plain, ['k8s.io/ingress-nginx']);

  /** Every call reads its objects anew, as the two sides of a diff do. */
  function clusterWith(targets: Record<string, string>) {
    const sites = Object.entries(targets).flatMap(([name, target]) => [
      k8s.serviceAt(`shop/${name}`, 8080),
      k8s.ingress(
        `shop/${name}`,
        { rules: [k8s.ingressRule(`${name}.test`, name, target)] },
        { annotations: k8s.nginxAnnotations({ 'proxy-body-size': '1m' }) },
      ),
    ]);
    return readFiles([STANDARD_INPUT], Buffer.from(k8s.jsonOf([k8s.ingressClass(), ...sites]))).cluster;
  }

  it('reuses the routes of equal objects, and changes no earlier result', () => {
    const translate = createSnapshotTranslator();
    const [old, changed] = [
      { kept: '/', edited: '/a', removed: '/' },
      { kept: '/', edited: '/b', added: '/' },
    ];
    const before = translate(options, clusterWith(old)).configuration;
    const after = translate({ ...options }, clusterWith(changed)).configuration;
    const fresh = (targets: Record<string, string>) =>
      JSON.stringify(translateSnapshot(options, clusterWith(targets)).configuration);
    expect(JSON.stringify(before)).to.equal(fresh(old));
    expect(JSON.stringify(after)).to.equal(fresh(changed));
    const reused = [...after.routes].filter((route) => [...before.routes].includes(route));
    expect(reused.map(({ name }) => /kept|edited|added/.exec(name)?.[0]))
      .to.include('kept')
      .and.not.include('edited');
  });

  it('follows a change of the options', () => {
    const translate = createSnapshotTranslator();
    const cluster = clusterWith({ web: '/' });
    expect([...translate(plain, cluster).configuration.routes]).to.deep.equal([]);
    expect([...translate(options, cluster).configuration.routes]).not.to.deep.equal([]);
  });
});
