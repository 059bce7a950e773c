import { expect } from 'chai';
import { parse } from 'yaml';

import { FileReader } from '../../../../src/control-plane/files/file-reader.js';
import { foldFiles, NO_FILES } from '../../../../src/control-plane/files/fold-files.js';
import { lostRestrictions } from '../../../../src/control-plane/files/lost-restrictions.js';
import { parseDocuments } from '../../../../src/control-plane/files/parse-document.js';
import { readDocument } from '../../../../src/control-plane/files/read-document.js';
import { NEWEST } from '../../../../src/control-plane/files/tracked-object.js';
import { printYaml } from '../../../../src/shared/formats/print-yaml.js';
import { diffCommand } from '../../../../src/tools/cli/diff-command.js';
import { migrateCommand } from '../../../../src/tools/cli/migrate-command.js';
import { validateCommand } from '../../../../src/tools/cli/validate-command.js';
import * as k8s from '../../../support/manifests.js';
import { TemporaryDirectory } from '../../../support/temporary-directory.js';

const POLICY = k8s.trafficPolicy('shop/office', 'web', { ipACL: { allow: ['10.0.0.0/8'] } });
const ENCRYPTED = {
  'a file of Ansible Vault': '$ANSIBLE_VAULT;1.1;AES256\n6231336539666234\n3933363362646137\n',
  'a file of git-crypt': Buffer.from('\0GITCRYPT\0\x9c\xff: [\x01\r\x80', 'latin1'),
};
const TEXTS = {
  'a file of age': '-----BEGIN AGE ENCRYPTED FILE-----\nYWdlLWVuY3J5\n-----END AGE ENCRYPTED FILE-----\n',
  'lines of text': 'one.example.com\ntwo.example.com\n',
};

describe('files beside manifests', () => {
  let directory: TemporaryDirectory;
  beforeEach(() => (directory = new TemporaryDirectory()));
  afterEach(() => {
    directory.remove();
  });

  for (const [title, content] of Object.entries({ ...ENCRYPTED, ...TEXTS, 'a list': '- hosts: all\n' }))
    it(`skips ${title} in a folder with one note`, async () => {
      directory.write('other.yaml', content);
      directory.write(
        'web.yaml',
        k8s.yamlOf([
          k8s.ingress('shop/web', { rules: [k8s.ingressRule('shop.test', 'web')] }),
          k8s.service('shop/web'),
        ]),
      );
      const { path } = directory;
      const validated = validateCommand([path]);
      const diff = diffCommand('/dev/null', path, {});
      const flags = { gateways: true, gatewayClass: 'new', gatewayNamespace: 'infra', output: 'yaml' };
      const migrated = await migrateCommand([path], flags);
      expect([validated, diff, migrated].map(({ exitCode }) => exitCode)).to.deep.equal([0, 0, 0]);
      for (const text of [validated.text, diff.problems.join('\n'), migrated.report])
        expect(text.match(/other\.yaml:1: note: is skipped/g), text).to.have.length(1);
    });

  for (const [title, content] of Object.entries({ ...ENCRYPTED, ...TEXTS }))
    it(`refuses ${title} that is named as an argument`, () => {
      expect(validateCommand([directory.write('other.yaml', content)]).exitCode).to.equal(1);
    });

  it('makes diff inconclusive only if an encrypted file changes', () => {
    const vault = ENCRYPTED['a file of Ansible Vault'];
    const common = [
      directory.write(
        'class.yaml',
        k8s.yamlOf([
          k8s.gatewayClass(),
          k8s.gateway('shop/gw', [{ name: 'http', port: 80, protocol: 'HTTP' }]),
        ]),
      ),
    ];
    const exitCodeFor = (content: string): number => {
      directory.write('old/other.yaml', vault);
      directory.write('new/other.yaml', content);
      const failOn = ['unprotected'];
      return diffCommand(`${directory.path}/old`, `${directory.path}/new`, { common, failOn }).exitCode;
    };
    expect([vault, `${vault}00\n`, ''].map(exitCodeFor)).to.deep.equal([0, 1, 1]);
  });

  const RUINED = {
    'a policy that has become a list': printYaml([POLICY]),
    'a policy with a dash before each key': printYaml(
      Object.entries(POLICY).map((entry) => Object.fromEntries([entry])),
    ),
    'a policy without its colons': printYaml(POLICY).replaceAll(':', ''),
  };

  for (const [title, content] of Object.entries(RUINED))
    it(`refuses ${title} in a folder`, () => {
      directory.write('policy.yaml', content);
      expect(validateCommand([directory.path]).exitCode).to.equal(1);
    });

  for (const [title, content] of Object.entries({ ...ENCRYPTED, ...TEXTS, ...RUINED }))
    it(`keeps a served policy, and reports an error, if ${title} replaces it`, () => {
      const reader = new FileReader([directory.path]);
      const file = directory.write('policy.yaml', printYaml(POLICY));
      const served = foldFiles(NO_FILES, reader.read().files, NEWEST);
      directory.write('policy.yaml', content);
      const { cluster, problems } = foldFiles(served, reader.read([file]).files, NEWEST);
      expect([...cluster.TricksterTrafficPolicy.keys()]).to.deep.equal(['shop/office']);
      expect(problems.map(({ severity }) => severity)).to.deep.equal(['error']);
    });

  for (const [title, content] of Object.entries({
    'a file of git-crypt': ENCRYPTED['a file of git-crypt'],
    ...RUINED,
  }))
    it(`keeps a gateway from starting with ${title}`, () => {
      directory.write('policy.yaml', content);
      const state = foldFiles(NO_FILES, new FileReader([directory.path]).read().files, NEWEST);
      expect(lostRestrictions(state)).to.have.length(1);
    });
});

describe('the booleans of YAML 1.1', () => {
  const TRUE = 'y Y yes Yes YES on On ON true True TRUE'.split(' ');
  const FALSE = 'n N no No NO off Off OFF false False FALSE'.split(' ');
  const valueOf = (text: string): unknown => parseDocuments(text)[0]?.forKubectl;

  it('are read as kubectl reads them', () => {
    expect(valueOf(`[${TRUE.join(', ')}]`)).to.deep.equal(TRUE.map(() => true));
    expect(valueOf(`[${FALSE.join(', ')}]`)).to.deep.equal(FALSE.map(() => false));
    expect(valueOf(`['no', "on", !!str yes, yEs, none]`)).to.equal(undefined);
  });

  it('are booleans where text is invalid, also behind an alias', () => {
    const policy = printYaml(
      k8s.trafficPolicy('shop/waf', 'web', { waf: { failOpen: true, beforeRewrite: true } }),
    );
    const text = policy.replace('failOpen: true', 'failOpen: &word yes').replace(': true', ': *word');
    const { objects, problems } = readDocument(text);
    expect([objects[0]?.object, problems]).to.deep.equal([readDocument(policy).objects[0]?.object, []]);
    expect(readDocument(policy.replace('true', '"yes"')).problems).to.have.length(1);
  });

  it('are text, with a warning, where a boolean is invalid', () => {
    const header = {
      type: 'RequestHeaderModifier',
      requestHeaderModifier: { set: [{ name: 'a', value: 'no' }] },
    };
    const objects = [
      k8s.cachePolicy('shop/cache', 'web', { collapse: { mode: 'off' } }),
      k8s.manifest('TricksterTrafficPolicy', 'no/geo', {
        targetRefs: [{ kind: 'HTTPRoute', name: 'on' }],
        geoIP: { denyCountries: ['FR', 'NO'] },
      }),
      k8s.httpRoute('shop/web', 'gw', [{ filters: [header] }]),
      {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: 'app', labels: { 'a/b': 'y' } },
        data: { DEBUG: 'off' },
      },
    ];
    for (const object of [...objects, { apiVersion: 'v1', kind: 'List', items: objects }]) {
      const quoted = printYaml(object);
      const [expected, found] = [quoted, quoted.replaceAll(/"(off|no|NO|on|y)"/g, '$1')].map((text) =>
        readDocument(text),
      );
      expect(found!.objects.map((one) => one.object))
        .to.deep.equal(expected!.objects.map((one) => one.object))
        .and.not.to.have.length(0);
      expect(
        new Set(found!.problems.map(({ severity, message }) => `${severity}: ${message}`)),
      ).to.deep.equal(
        new Set(['warning: is read as text here, but as a boolean by kubectl: put it in quotes']),
      );
    }
  });

  it('are quoted when they are printed as strings', () => {
    const words = [...TRUE, ...FALSE];
    expect(parse(printYaml(words), { version: '1.1' })).to.deep.equal(words);
  });
});
