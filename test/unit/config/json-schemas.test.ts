import { globSync, readFileSync } from 'node:fs';

import { type TSchema, TypeGuard } from '@sinclair/typebox';
import { Ajv } from 'ajv';
import { expect } from 'chai';
import { parse, parseAllDocuments } from 'yaml';

import { jsonSchemas } from '../../../hack/schemas/json-schemas.js';
import {
  CLASS_PARAMETERS,
  DEFAULT_CLASS_PARAMETERS,
  parseClassParameters,
} from '../../../src/control-plane/graph/nodes/class-parameters.js';
import { configuredNames } from '../../../src/options/configured-names.js';
import { readOptionValues } from '../../../src/options/option-values.js';
import { parseOptions } from '../../../src/options/parse-options.js';
import { OptionsSchema } from '../../../src/options/schema.js';
import { isValueSchema, memberOf, type ValueSchema } from '../../../src/shared/formats/options/fields.js';
import { codeBlocks, MANUAL } from '../../support/docs/pages.js';

/** Values of every type, in the usual and the unusual forms. */
const VALUES: readonly unknown[] = [
  ...[
    null,
    true,
    false,
    0,
    1,
    -1,
    0.5,
    1.2,
    1.3,
    5,
    200,
    404,
    8080,
    1e9,
    2 ** 40,
    [],
    ['a', 'b'],
    [true],
    [[5]],
    ['5s'],
    {},
  ],
  ...`TRUE False 5 007 -1 -0 .5 1e-1 0x1 +1 1.3 0s 250ms 1.5h 1h30m 10µs 7d 512Mi 1.5gib 10MB text 10.0.0.0/8 /path a/b host:6379
    https://example.com a@example.com header:X client_ip`.split(/\s+/),
  ...['', ' 5 ', ' true ', ' 5s ', '64 MB'],
];

/** Returns a configuration in which every value is `input` or its result, and each list and map has one member. */
function filled(schema: TSchema, input: unknown): unknown {
  if (isValueSchema(schema))
    return typeof input === 'function' ? (input as (key: ValueSchema) => unknown)(schema) : input;
  if (TypeGuard.IsArray(schema)) return [filled(schema.items, input)];
  const keys = TypeGuard.IsObject(schema) ? Object.keys(schema.properties) : ['404'];
  return Object.fromEntries(keys.map((key) => [key, filled(memberOf(schema, key) ?? schema, input)]));
}

/** Returns the words that the messages about invalid values offer, in two spellings. */
function choicesIn(problems: readonly string[]): readonly string[] {
  const words = problems.flatMap((problem) => /one of (.*)/.exec(problem)?.[1]?.split(', ') ?? []);
  return [...new Set(words)].flatMap((word) => [word, ` ${word.toUpperCase()}`]);
}

describe('the JSON schemas', () => {
  const ajv = new Ajv({ allErrors: true, strict: false });

  before(() => {
    for (const [name, schema] of jsonSchemas()) ajv.addSchema(schema, name);
  });

  function problemsOf(schema: string, value: unknown): string {
    return ajv.validate(schema, value) ? '' : JSON.stringify(ajv.errors);
  }

  it('accept the objects of the examples and of the manual, and refuse each with a misspelled field', () => {
    const objects = [
      ...globSync('{examples,config/samples}/**/*.yaml').map((file) => readFileSync(file, 'utf8')),
      ...MANUAL.flatMap(codeBlocks).flatMap(({ language, text }) => (language === 'yaml' ? [text] : [])),
    ]
      .flatMap((text) => parseAllDocuments(text))
      .map((document) => document.toJS() as { apiVersion?: string; kind: string; spec: object } | null)
      .flatMap((object) => (object?.apiVersion === 'trickstercache.org/v1alpha1' ? [object] : []));
    expect(new Set(objects.map(({ kind }) => kind)).size).to.equal(jsonSchemas().size - 1);
    for (const object of objects) {
      const schema = `${object.kind.toLowerCase()}_v1alpha1.json`;
      expect(problemsOf(schema, object), JSON.stringify(object)).to.equal('');
      expect(problemsOf(schema, { ...object, spec: { ...object.spec, typo: 1 } })).to.include('typo');
    }
  });

  it('accept the shipped configuration files, and refuse a misspelled key', () => {
    for (const file of ['examples/standalone.yaml', 'config/manager/trickster-gateway.yaml'])
      expect(problemsOf('configuration.json', parse(readFileSync(file, 'utf8'))), file).to.equal('');
    expect(problemsOf('configuration.json', { caches: { a: { providr: 'redis' } } })).to.include('providr');
    expect(problemsOf('configuration.json', { kubernetes: { defaults: { htp3: true } } })).to.include('htp3');
  });

  function rejectedKeys(configuration: unknown): readonly string[] {
    void ajv.validate('configuration.json', configuration);
    const errors = (ajv.errors ?? []).filter(({ keyword }) => keyword === 'anyOf');
    return errors.map(({ instancePath }) => instancePath.slice(1).replaceAll('/', '.'));
  }

  it('reject no value of the configuration file that the program accepts [extended]', () => {
    const problemsWith = (input: unknown): readonly string[] => {
      const result = readOptionValues(JSON.stringify(filled(OptionsSchema, input)));
      return 'problems' in result ? result.problems : [];
    };
    expect(rejectedKeys(filled(OptionsSchema, {}))).to.have.length.above(200);
    // Each key gets its own choices, because a configuration with hundreds of errors is slow to read.
    const choices = Array.from({ length: 24 }, (_, index) => (schema: ValueSchema) => {
      const reading = schema.read('?');
      return choicesIn('problem' in reading ? [reading.problem] : [])[index] ?? null;
    });
    for (const input of [...VALUES, ...choices]) {
      const invalid = problemsWith(input).map((problem) => problem.split(':')[0]);
      expect(
        rejectedKeys(filled(OptionsSchema, input)).filter((key) => !invalid.includes(key)),
        JSON.stringify(input),
      ).to.deep.equal([]);
    }
    for (const text of ['', 'engine:', 'caches: { a: }', 'engine: { unknown: }']) {
      expect(readOptionValues(text)).to.have.property('values');
      expect(problemsOf('configuration.json', parse(text)), text).to.equal('');
    }
  });

  it('reject no class parameter that the program accepts', () => {
    const names = configuredNames(parseOptions('', 'the defaults'));
    const all = <T>(input: T) => Object.fromEntries([...CLASS_PARAMETERS.keys()].map((key) => [key, input]));
    const problemsWith = (input: unknown) => {
      const result = parseClassParameters(all(String(input)), DEFAULT_CLASS_PARAMETERS, names);
      return result.ok ? [] : result.problems;
    };
    const choices = choicesIn(problemsWith('?').map(({ problem }) => problem));
    expect(choices).to.include('endpoint');
    for (const input of [...VALUES.filter((one) => JSON.stringify(one) !== '{}'), ...choices]) {
      const invalid = problemsWith(input).map(({ key }) => `kubernetes.defaults.${key}`);
      expect(invalid, JSON.stringify(input)).to.include.members(
        rejectedKeys({ kubernetes: { defaults: all(input) } }),
      );
    }
  });

  it('reject values of the wrong type in the configuration file', () => {
    for (const text of [
      'engine: 5',
      'engine: { transport: epol }',
      'engine: { workers: many }',
      'engine: { workers: 300 }',
      'engine: { warm_up: 5 }',
      'engine: { memory_budget_bytes: large }',
      'listeners: { default: { proxy_protocol: yes } }',
      'listeners: { default: { trusted_proxies: 10.0.0.0/8 } }',
      'kubernetes: { defaults: { routing_mode: pod } }',
      'kubernetes: { defaults: { timeout: 5 } }',
    ]) {
      expect(() => parseOptions(text, 'the file'), text).to.throw('is invalid');
      expect(problemsOf('configuration.json', parse(text)), text).to.not.equal('');
    }
  });

  it('offer the choices and the default of a key', () => {
    expect(jsonSchemas().get('configuration.json')).to.deep.nested.include({
      'properties.engine.properties.transport.default': 'auto',
      'properties.engine.properties.transport.anyOf[0].enum': ['auto', 'epoll', 'handle', 'net'],
      'properties.kubernetes.properties.defaults.properties.http3.default': false,
      'properties.kubernetes.properties.defaults.properties.http3.anyOf[0].type': 'boolean',
    });
  });
});
