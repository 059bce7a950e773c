import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';

import { expect } from 'chai';
import ts from 'typescript';

import { mappedStack } from '../../../../src/shared/telemetry/mapped-stack.js';

describe('mappedStack', () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'mapped-stack-'));
  const urlOf = (name: string): string => pathToFileURL(path.join(directory, name)).href;
  after(() => {
    rmSync(directory, { recursive: true });
  });

  it('names locations of the sources', async () => {
    const source =
      'interface Removed {\n  a: string;\n}\n\nexport const fail = (): Error => new Error("x");\n';
    const { outputText, sourceMapText = '' } = ts.transpileModule(source, {
      fileName: 'fault.ts',
      compilerOptions: { sourceMap: true, module: ts.ModuleKind.ESNext, target: ts.ScriptTarget.ES2022 },
    });
    writeFileSync(path.join(directory, 'package.json'), '{"type":"module"}');
    writeFileSync(path.join(directory, 'fault.js'), outputText.replace(/\/\/# sourceMappingURL.*/, ''));
    writeFileSync(path.join(directory, 'fault.js.map'), sourceMapText);
    const { fail } = (await import(urlOf('fault.js'))) as { readonly fail: () => Error };
    const { stack = '' } = fail();
    expect(stack).to.include(`${urlOf('fault.js')}:1:`);
    expect(mappedStack(stack)).to.include(`${urlOf('fault.ts')}:5:`);
  });

  it('leaves locations without a map as they are', () => {
    const stack = `Error: x\n    at f (${urlOf('none.js')}:3:7)\n    at node:internal/main:1:1`;
    expect(mappedStack(stack)).to.equal(stack);
  });
});
