// The rules that oxlint (.oxlintrc.json) does not have.
import { globSync, readFileSync } from 'node:fs';
import { defineConfig, globalIgnores } from 'eslint/config';
import regexp from 'eslint-plugin-regexp';
import rxjs from 'eslint-plugin-rxjs-x';
import tseslint from 'typescript-eslint';

/** Rules with type information are slow, so the rules for streams run only on the files that use streams. */
const filesWithStreams = globSync('{src,controllers,test,hack}/**/*.ts', {
  cwd: import.meta.dirname,
  exclude: ['hack/*/node_modules'],
}).filter((file) => /from 'rxjs|\w\$[.,:;) ]/.test(readFileSync(new URL(file, import.meta.url), 'utf8')));

/** The types of objects that live for one request. `object` and `WeakKey` would hide them. */
const REQUEST_TYPE =
  ':matches(TSObjectKeyword, TSTypeReference[typeName.name=/Exchange|^(SlotOwner|WeakKey|RequestHead|ReceivedRequest|Fields|FieldList)$/])';
const WEAK_COLLECTION =
  ':matches(NewExpression[callee.name=/^Weak(Map|Set)$/], CallExpression[callee.name="perObject"])';
const KEY_TYPE = `:matches(${WEAK_COLLECTION}, TSTypeReference[typeName.name=/^Weak(Map|Set)$/]) > TSTypeParameterInstantiation > :first-child`;

const WEAK_REQUEST_STATE = {
  selector: [
    `${KEY_TYPE}${REQUEST_TYPE}`,
    `${KEY_TYPE} ${REQUEST_TYPE}`,
    'NewExpression[callee.name=/^Weak(Map|Set)$/]:not([typeArguments])',
    `CallExpression[callee.name="perObject"] > :function > .params ${REQUEST_TYPE}`,
  ].join(', '),
  message:
    'State of a request belongs in a Slot of its exchange (slot.ts). A weak collection must name a key type that outlives requests.',
};

const UNSAFE_IN_WORKERS = [
  WEAK_REQUEST_STATE,
  {
    selector: ':function :matches(NewExpression, CallExpression)[callee.name="RegExp"]',
    message:
      'A pattern that is built at run time cannot be checked. Use a constant, or compilePattern (RE2).',
  },
  {
    selector:
      'CallExpression:matches([callee.property.name="copy"][arguments.length>1], [callee.property.name="copyWithin"])',
    message: 'This copy drops what does not fit. Use copyBytes or copyFitting.',
  },
];

const TUPLE_OF_VARIABLES = {
  selector: 'VariableDeclarator[id.type="ArrayPattern"] > ArrayExpression.init:not(:has(> SpreadElement))',
  message: 'This runs an iterator, and its bytecode prevents inlining. Declare each variable on its own.',
};

const MESSAGE = '/^(message|problem|cause)$/';
const isMessage = (path) => `:matches([${path}.name=${MESSAGE}], [${path}.property.name=${MESSAGE}])`;

/** A message is not compared with a fixed text or pattern. */
const MATCHES_ON_MESSAGES = [
  `CallExpression${isMessage('callee.object')}[callee.property.name=/^(includes|startsWith|endsWith|indexOf|lastIndexOf|search|match|matchAll|replace|replaceAll|split)$/]:matches([arguments.0.type=/Literal$/], [arguments.0.name=/^[A-Z_]+$/]):not([arguments.0.value='\\n'])`,
  `CallExpression${isMessage('arguments.0')}[callee.property.name=/^(test|exec)$/]`,
].map((selector) => ({
  selector,
  message: 'Decide by a cause, a reason or the record of the problem (problem-message.ts), not by its text.',
}));

export default defineConfig(
  globalIgnores(['dist', 'coverage', 'build', 'node_modules']),
  // Most directives are meant for oxlint.
  { linterOptions: { reportUnusedDisableDirectives: 'off' } },
  // Text from clients, backends and users must never meet a pattern whose time grows faster than its input.
  {
    files: ['{src,controllers}/**/*.ts'],
    extends: [tseslint.configs.base],
    plugins: { regexp },
    rules: {
      'no-restricted-syntax': ['error', ...MATCHES_ON_MESSAGES],
      'regexp/no-super-linear-backtracking': ['error', { report: 'potential' }],
      'regexp/no-super-linear-move': ['error', { report: 'potential', ignorePartial: false }],
    },
  },
  {
    files: ['src/controls/**/*.ts'],
    ignores: ['src/controls/**/{definition,options}.ts'],
    rules: {
      'no-restricted-syntax': ['error', ...UNSAFE_IN_WORKERS, ...MATCHES_ON_MESSAGES],
    },
  },
  // The engine reads the messages of Redis, OpenSSL and QuickJS.
  { files: ['src/engine/**/*.ts'], rules: { 'no-restricted-syntax': ['error', ...UNSAFE_IN_WORKERS] } },
  {
    files: ['src/engine/{base,backends,cache,observability,pipeline,protocols,transport}/**/*.ts'],
    rules: { 'no-restricted-syntax': ['error', ...UNSAFE_IN_WORKERS, TUPLE_OF_VARIABLES] },
  },
  {
    files: filesWithStreams,
    extends: [tseslint.configs.base, rxjs.configs.strict],
    languageOptions: {
      parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname },
    },
    rules: {
      'rxjs-x/finnish': ['error', { functions: false, methods: false, parameters: false, variables: false }],
      'rxjs-x/prefer-observer': 'off',
    },
  },
);
