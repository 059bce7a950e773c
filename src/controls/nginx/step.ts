import type { CompiledControl, ControlStep } from '../../engine/pipeline/access/compiled-control.js';
import { CONTINUE } from '../../engine/pipeline/exchange/contracts/step-outcome.js';
import { AuthRequestControl } from '../../engine/pipeline/snippets/auth-request.js';
import { ProxyPassControl } from '../../engine/pipeline/snippets/proxy-pass.js';
import {
  ProxyHeaderControl,
  SharedServer,
  SnippetControl,
} from '../../engine/pipeline/snippets/snippet-control.js';
import type { NginxCalls, NginxServerSnippet, NginxSnippets, NginxStep } from './config.js';

const UNDERSCORE_FILTER: CompiledControl = {
  admit: ({ request }) => {
    request.fields.removeUnderscored();
    return CONTINUE;
  },
};

export const snippetsStep: ControlStep<NginxSnippets> = {
  responds: 'always',
  compile: (control, services) => new SnippetControl(control, services.control),
};

export const serverSnippetStep: ControlStep<NginxServerSnippet> = {
  compile: ({ snippet }) => new SharedServer(snippet),
};

export const snippetAuthStep: ControlStep<NginxCalls<'snippet-auth'>> = {
  compile: (control, services) => new AuthRequestControl(control, services),
};

export const snippetBackendStep: ControlStep<NginxCalls<'snippet-backend'>> = {
  compile: (control, services) => new ProxyPassControl(control, services),
};

export const snippetProxyHeadersStep: ControlStep<NginxStep> = {
  compile: () => new ProxyHeaderControl(),
};

export const underscoreHeadersStep: ControlStep<NginxStep> = {
  compile: () => UNDERSCORE_FILTER,
};
