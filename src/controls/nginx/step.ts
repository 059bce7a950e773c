import type { CompiledControl, ControlStep } from '../../engine/access/compiled-control.js';
import { CONTINUE } from '../../engine/exchange/contracts/step-outcome.js';
import { ProxyHeaderControl, SnippetControl } from '../../engine/snippets/snippet-control.js';
import type { NginxSnippets, NginxStep } from './config.js';

const UNDERSCORE_FILTER: CompiledControl = {
  admit: ({ request }) => {
    request.fields.removeUnderscored();
    return CONTINUE;
  },
};

export const snippetsStep: ControlStep<NginxSnippets> = {
  restricts: true,
  responds: 'always',
  reroutes: true,
  compile: (control) => new SnippetControl(control),
};

export const snippetProxyHeadersStep: ControlStep<NginxStep> = {
  restricts: false,
  compile: () => new ProxyHeaderControl(),
};

export const underscoreHeadersStep: ControlStep<NginxStep> = {
  restricts: true,
  compile: () => UNDERSCORE_FILTER,
};
