/** Stryker's runner requires three files of Mocha without an extension, and Mocha 12 names them `.cjs`. */
import { registerHooks } from 'node:module';

const RENAMED = /\/mocha\/lib\/cli\/(?:run-helpers|options|collect-files)$/;

registerHooks({
  resolve: (specifier, context, nextResolve) =>
    nextResolve(RENAMED.test(specifier) ? `${specifier}.cjs` : specifier, context),
});
