import { createHmac, hash } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';

import { expect } from 'chai';

import { FilterCompiler } from '../../../../../src/engine/scripting/sandbox/filter-compiler.js';
import { SandboxPool } from '../../../../../src/engine/scripting/sandbox/sandbox-pool.js';
import { Sandbox } from '../../../../../src/engine/scripting/sandbox/sandbox.js';
import { Suspension } from '../../../../../src/engine/scripting/sandbox/suspension.js';
import type { FilterFailure } from '../../../../../src/shared/ir/filter-program.js';

const programOf = (code: string) => ({ code, parameters: { name: 'Zoë' }, secrets: { key: 'top secret' } });
const NO_MESSAGE = { call: () => undefined };

/** The body starts in line 2. */
function sandboxOf(body: string, lines: string[] = []): Sandbox {
  return new Sandbox(programOf(`export function onRequest() {\n${body}\n}`), (_level, text) =>
    lines.push(text),
  );
}

const run = (sandbox: Sandbox): FilterFailure | undefined =>
  sandbox.run('onRequest', NO_MESSAGE, { cpuMs: 0 });

const runWithMethod = (sandbox: Sandbox): FilterFailure | undefined =>
  sandbox.run('onRequest', { call: () => 'GET' }, { cpuMs: 0 });

/** Stops the CPU clock, so that only the memory limit can end a call. */
function withoutTimeLimit<T>(work: () => T): T {
  const usage = process.threadCpuUsage.bind(process);
  process.threadCpuUsage = () => ({ user: 0, system: 0 });
  try {
    return work();
  } finally {
    process.threadCpuUsage = usage;
  }
}

function valueOf(expression: string): unknown {
  const lines: string[] = [];
  expect(withoutTimeLimit(() => run(sandboxOf(`console.log([${expression}]);`, lines)))).to.equal(undefined);
  return (JSON.parse(lines[0] ?? '') as unknown[])[0];
}

describe('Sandbox', function () {
  this.timeout(60_000);

  for (const [name, body] of Object.entries({
    'a loop': 'for (;;);',
    'a loop that catches every error': 'for (;;) try { for (;;); } catch {}',
    'a loop inside a promise': 'for (;;) new Promise(() => { for (;;); });',
    'a backtracking pattern': '/(a+)+b/.test("a".repeat(60));',
    'one endless call of a built-in function': 'Array.prototype.indexOf.call({ length: 2 ** 53 }, 1);',
    'a loop that copies memory': 'const a = new Uint8Array(2e6); for (;;) a.copyWithin(0, 1);',
    'a loop of host calls': 'const a = "a".repeat(1e5); for (;;) crypto.sha256(a);',
    'a thrown value that never finishes printing':
      'throw { toJSON() { for (;;); }, toString() { for (;;); } };',
  }))
    it(`stops ${name}`, () => {
      expect(run(sandboxOf(body))?.reason).to.equal('TimeLimit');
    });

  it('names the function with an endless loop, and serves the next call', () => {
    const sandbox = sandboxOf(
      'if (globalThis.ran) return;\nglobalThis.ran = true;\nspin();\nfunction spin() { for (;;) Math.abs(1); }',
    );
    expect(run(sandbox)?.message).to.match(/^line 5, column \d+: onRequest exceeded the CPU time limit/);
    expect(run(sandbox)).to.equal(undefined);
  });

  for (const [name, body] of Object.entries({
    'many small objects': 'const all = []; for (;;) all.push({});',
    'many arrays': 'const all = []; for (;;) all.push(new Array(1000).fill(1));',
    'one large string': '"a".repeat(1e8);',
  }))
    it(`stops at the memory limit with ${name}, and frees the memory`, () => {
      const sandbox = sandboxOf(body);
      expect(withoutTimeLimit(() => run(sandbox))?.message).to.match(/^line 2, .* memory limit of 8 MiB$/);
      expect(sandbox.heapBytes).to.equal(0);
    });

  it('charges the time of the top level to the request that loads the filter', () => {
    const code = 'for (let i = 0; i < 300_000; i++);\nexport function onRequest() {}';
    const sandbox = new Sandbox(programOf(code), () => undefined);
    const [first, second] = [{ cpuMs: 0 }, { cpuMs: 0 }];
    withoutTimeLimit(() => [first, second].map((payer) => sandbox.run('onRequest', NO_MESSAGE, payer)));
    expect(first.cpuMs).to.be.above(second.cpuMs + 2);
  });

  it('fails a call that catches the exhaustion of its memory', () => {
    expect(run(sandboxOf('try { "a".repeat(1e8); } catch {}'))?.reason).to.equal('MemoryLimit');
  });

  it('reports an exception with its position and without secrets', () => {
    const failure = withoutTimeLimit(() => run(sandboxOf('\n  throw new Error(`a\n${secrets.key}`);')));
    expect(failure).to.deep.equal({ reason: 'Exception', message: 'line 3, column 18: Error: a redacted' });
    expect(withoutTimeLimit(() => run(sandboxOf('(function f() { f(); })();')))?.message).to.contain(
      'stack overflow',
    );
  });

  it('shares nothing between filters, and offers no way out', () => {
    run(sandboxOf('Object.prototype.leak = globalThis.leak = 1;'));
    const names = ['leak', '({}).leak', 'process', 'require', 'fetch', 'setTimeout', 'host', 'std', 'os'];
    expect(valueOf(`[${names.map((name) => `typeof ${name}`).join()}]`)).to.deep.equal(
      names.map(() => 'undefined'),
    );
  });

  it('hashes and encodes text as UTF-8, including NUL', () => {
    const text = 'Zoë\0😀';
    const literal = JSON.stringify(text);
    expect(valueOf(`crypto.sha256(${literal})`)).to.equal(hash('sha256', text));
    expect(
      valueOf(`crypto.hmacSha256(parameters.name, ${literal}.repeat(200) + "x".repeat(900), "base64url")`),
    ).to.equal(
      createHmac('sha256', 'Zoë')
        .update(text.repeat(200) + 'x'.repeat(900))
        .digest('base64url'),
    );
    expect(valueOf(`base64.encode(${literal})`)).to.equal(Buffer.from(text).toString('base64'));
    expect(valueOf(`base64.decode(base64.encodeUrl(${literal}))`)).to.equal(text);
    expect(
      valueOf('[["a", "a"], ["a\\0b", "a\\0c"], ["", null]].map(([a, b]) => crypto.timingSafeEqual(a, b))'),
    ).to.deep.equal([true, false, false]);
    expect(run(sandboxOf('crypto.hmacSha256(secrets.missing, "a");'))?.message).to.contain('key is missing');
  });

  it('resolves URLs as the web does', () => {
    const base = 'https://Shop.test:8443/a/b/c?x=1';
    for (const href of ['../d/./e?q=a b#f', '/é', '//other.test', '?y=2', '', 'd/..', 'http://[::1]:81/x']) {
      const { protocol, hostname, port, pathname, search, hash: fragment } = new URL(href, base);
      const parts = '[u.protocol, u.hostname, u.port, u.pathname, u.search, u.hash]';
      expect(valueOf(`((u) => ${parts})(new URL("${href}", "${base}"))`), href).to.deep.equal([
        protocol,
        hostname,
        port,
        pathname,
        search,
        fragment,
      ]);
    }
  });

  it('fails a call that rejects a promise or leaves code waiting, and serves the next', () => {
    for (const statement of [
      '(async () => { throw new Error(); })()',
      '(async () => { await 1; throw new Error(); })()',
      'try { Promise.reject(); } catch {}',
      'Promise.resolve().then(() => {})',
      'import("a")',
    ]) {
      const sandbox = sandboxOf(`if (arguments[0].method) ${statement}`);
      expect(withoutTimeLimit(() => runWithMethod(sandbox))?.message, statement).to.contain(
        'must be synchronous',
      );
      expect(withoutTimeLimit(() => run(sandbox))).to.equal(undefined);
    }
    expect(valueOf('((all) => ((async () => all.push(1))(), all))([])')).to.deep.equal([1]);
  });

  it('leaves nothing of an evicted filter to the next one', () => {
    const evicted = sandboxOf('Object.prototype.leak = globalThis.leak = secrets.key;');
    expect(withoutTimeLimit(() => run(evicted))).to.equal(undefined);
    evicted.evict();
    expect(valueOf('[typeof leak, typeof {}.leak]')).to.deep.equal(['undefined', 'undefined']);
    expect(withoutTimeLimit(() => run(evicted))).to.equal(undefined);
  });

  it('gives each interpreter its own random numbers', () => {
    expect(valueOf('Math.random()')).not.to.equal(valueOf('Math.random()'));
  });

  it('suspends a filter that keeps timing out with a backoff, and still serves its ordinary calls', () => {
    const lines: string[] = [];
    const sandbox = sandboxOf('while (arguments[0].method); for (let i = 0; i < 1e5; i++);', lines);
    const clock = performance.now.bind(performance);
    let now = 1;
    performance.now = () => (now += 0.25);
    try {
      expect(withoutTimeLimit(() => run(sandbox))).to.equal(undefined);
      for (let i = 0; i < 5; i++) expect(runWithMethod(sandbox)?.message).to.contain('limit of 20 ms');
      expect(withoutTimeLimit(() => runWithMethod(sandbox))?.message).to.contain('of a suspended filter');
      expect(withoutTimeLimit(() => run(sandbox))).to.equal(undefined);
      for (const pauseMs of [1000, 2000, 60_000, 0]) {
        now += pauseMs;
        expect(runWithMethod(sandbox)?.message).to.contain('limit of 20 ms');
      }
    } finally {
      performance.now = clock;
    }
    expect(lines.map((line) => line.slice(-3))).to.deep.equal(['1 s', '2 s', '4 s']);
  });

  it('halves the allowance with each suspension, also after slow successes', () => {
    const suspension = new Suspension();
    const clock = performance.now.bind(performance);
    let now = 1;
    performance.now = () => now;
    try {
      for (let i = 0; i < 4; i++) suspension.timedOut();
      for (const allowance of [320, 160, 80, 40, 20, 10, 10]) {
        expect(suspension.maxRefuels).to.equal(Infinity);
        suspension.succeeded(160);
        const lengthMs = suspension.timedOut() ?? 0;
        expect(suspension.maxRefuels).to.equal(allowance);
        now += lengthMs;
      }
    } finally {
      performance.now = clock;
    }
  });

  it('counts a reloaded filter against the memory limit, and keeps the one that is in use', () => {
    const pool = new SandboxPool();
    const create = () => sandboxOf('globalThis.kept ??= new Uint8Array(3e6);');
    const [busy, others] = [create(), Array.from({ length: 15 }, create)];
    for (const other of [...others, ...others]) {
      for (const sandbox of [busy, other]) {
        withoutTimeLimit(() => run(sandbox));
        pool.update(sandbox, 'shop');
      }
      expect(busy.heapBytes).to.be.above(3e6);
      expect(others.reduce((sum, one) => sum + one.heapBytes, busy.heapBytes)).to.be.at.most(
        32 * 1024 * 1024,
      );
    }
  });

  it('unloads the filters of the namespace that exceeds its share, and no others', () => {
    const pool = new SandboxPool();
    const load = (namespace: string): Sandbox => {
      const sandbox = new Sandbox(
        programOf('globalThis.kept = new Uint8Array(6e6); export function onRequest() {}'),
        () => undefined,
      );
      withoutTimeLimit(() => run(sandbox));
      pool.update(sandbox, namespace);
      return sandbox;
    };
    const all = ['other', ...Array<string>(6).fill('large')].map(load);
    expect(all.map(({ heapBytes }) => heapBytes > 0)).to.deep.equal([
      true,
      false,
      true,
      true,
      true,
      true,
      true,
    ]);
  });
});

describe('FilterCompiler', function () {
  this.timeout(120_000);
  const compiler = new FilterCompiler();
  const compile = (code: string, namespace = 'shop') => compiler.compile(programOf(code), namespace);

  for (const [code, problem] of Object.entries({
    '\uFEFF// é\r\nconst a: number = ;\r\n': 'line 2, column 19: Expression expected',
    '\t\tconst a = ;': 'line 1, column 13: Expression expected',
    '\nenum A {}': 'line 2, column 1: TypeScript enum is not supported',
    'let a;\nlet a;': 'line 2, column 6: SyntaxError',
    'JSON.parse(parameters.name);': 'line 1, column 11: SyntaxError',
    'import fs from "node:fs"; fs.x();': "could not load module 'node:fs'",
    'export async function onRequest() {}': 'not async',
    'export function onRequest() {}\nasync function ok() {}': 'line 2, column',
    'export function onRequest() { const ok = async () => false; }': 'not async',
    'export function onRequest() { [].every(async (a) => a); }': 'not async',
    'export function onRequest() { [].every(async a => a); }': 'not async',
    'export function onRequest() { return { async ok() {} }; }': 'not async',
    'export function onRequest() { class A { static async ok() {} } }': 'not async',
    'Promise.reject(); export function onRequest() {}': 'a promise was rejected',
    'export function onReqest() {}': 'the export onReqest is not one of',
    'function onRequest() {}': 'exports none of',
    'for (;;);': 'the top level exceeded the CPU time limit',
  }))
    it(`rejects ${JSON.stringify(code)}`, () => {
      expect(compile(code)).to.have.property('problem').that.contains(problem);
    });

  it('accepts the word async where it is no keyword', () => {
    const code =
      'const async = { async: "async () =>" }; /* async function */ export function onRequest() {}';
    expect(compile(code)).to.have.property('code', code);
  });

  it('keeps the event loop running while a source stalls the parser [extended]', async () => {
    const sources = {
      slow: `${'<T>('.repeat(60)}1${')'.repeat(60)}`,
      valid: 'export function onRequest() {}',
    };
    const results = compiler.compileAll(
      new Map(Object.entries(sources).map(([id, code]) => [id, programOf(code)])),
    );
    expect(await Promise.race([results, setImmediate('running')])).to.equal('running');
    expect((await results).get('slow')?.compiled)
      .to.have.property('problem')
      .that.contains('to compile');
    expect((await results).get('valid')?.compiled).to.have.deep.property('hooks', ['onRequest']);
  });

  it('survives sources that overflow or stall the parser, and limits the time of a namespace [extended]', () => {
    const valid = 'export const onResponse = (a: number): void => {};';
    expect(compile('('.repeat(60_000), 'slow')).to.have.property('problem');
    expect(compile(`${'<T>('.repeat(60)}1${')'.repeat(60)}`, 'slow'))
      .to.have.property('problem')
      .that.contains('to compile');
    expect(compile(valid, 'slow')).to.have.property('problem').that.contains('the other filters');
    expect(compile(valid)).to.have.deep.property('hooks', ['onResponse']);
  });
});
