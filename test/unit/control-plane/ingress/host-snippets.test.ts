import { expect } from 'chai';

import { createTranslator } from '../../../../src/control-plane/translation/translate.js';
import { configurationDelta } from '../../../../src/engine/runtime/data-plane/configuration-delta.js';
import { printedConfiguration } from '../../../../src/shared/ir/printed-configuration.js';
import { EMPTY_CONFIGURATION } from '../../../../src/shared/ir/proxy-configuration.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../support/translation/fake-libraries.js';
import { testInput, testSettings } from '../../../support/translation/settings.js';

const BASICS = [objectFrom(k8s.ingressClass()), objectFrom(k8s.service('shop/web'))];

/** Each has statements, a location, a pattern, a variable and inherited headers of its own. */
function ingressOf(id: number, extra = '') {
  const annotations = {
    'nginx.ingress.kubernetes.io/server-snippet': `set $v${id} 1; more_set_headers "X-${id}: $v${id}"; ${extra}
      location ~ ^/app-${id}/metrics { more_set_headers "X-Inner: 1"; deny all; }`,
    'nginx.ingress.kubernetes.io/configuration-snippet': `more_set_headers "X-Own: $v${id}";`,
  };
  return objectFrom(
    k8s.ingress(
      `shop/app-${id}`,
      { rules: [k8s.ingressRule('shop.test', 'web', `/app-${id}`)] },
      { annotations },
    ),
  );
}

function costOf(count: number, extra = '') {
  const real = fakeLibraries();
  let patterns = 0;
  const regexProblem = (pattern: string): string | undefined => {
    patterns++;
    return real.regexProblem(pattern);
  };
  const translate = createTranslator(testSettings(), { ...real, regexProblem });
  const ingresses = Array.from({ length: count }, (_, id) => ingressOf(id, extra));
  const first = translate(testInput(clusterFrom([...BASICS, ...ingresses])));
  const second = translate(testInput(clusterFrom([...BASICS, ...ingresses, ingressOf(count, extra)])));
  return {
    first,
    patterns,
    events: first.events.length,
    // JSON repeats what is shared by reference, so this is an upper bound for what a worker holds.
    bytes: JSON.stringify(configurationDelta(EMPTY_CONFIGURATION, first.configuration)).length,
    updateBytes: JSON.stringify(configurationDelta(first.configuration, second.configuration)).length,
  };
}

describe('a host whose Ingresses have different server snippets', () => {
  it('needs a number of patterns and bytes that grows linearly with the number of Ingresses', () => {
    const [small, large] = [costOf(30), costOf(60)];
    for (const cost of ['patterns', 'bytes', 'updateBytes'] as const)
      expect(large[cost] / small[cost], cost).to.be.within(1.5, 2.1);
  });

  it('gets a number of Events that grows linearly if each snippet makes the host fail closed', () => {
    const events = (count: number): number => costOf(count, 'include a;').events;
    expect(events(40) / events(20)).to.be.within(1.5, 2.1);
  });

  it('applies the limits on blocks and patterns to each snippet separately, and compiles one server snippet', () => {
    const { events, configuration } = costOf(520).first;
    expect(events).to.deep.equal([]);
    expect([...configuration.accessControls].filter(({ type }) => type === 'server-snippet')).to.have.length(
      1,
    );
  });

  it('has the server block in each snippet program of the printed configuration', () => {
    const controls = [...printedConfiguration(costOf(2).first.configuration).accessControls];
    expect(controls.map(({ type }) => type)).not.to.include('server-snippet');
    const printed = controls.find(({ type }) => type === 'snippets');
    const names = 'program.servers[0].route.settings.outputHeaders';
    for (const [index, name] of ['x-0', 'x-1', 'server', 'x-own'].entries())
      expect(printed).to.have.nested.property(`${names}[${index}].name`, name);
    expect(printed).to.have.nested.property('program.servers[0].locations[1].match.value', '^/app-1/metrics');
  });
});

describe('a snippet with very many unsupported directives', () => {
  const unsupported = (count: number): string => Array.from({ length: count }, (_, id) => `a${id};`).join('');
  const translated = (annotation: string, ...snippets: readonly string[]) => {
    const ingresses = snippets.map((snippet, id) =>
      objectFrom(
        k8s.ingress(
          `shop/app-${id}`,
          { rules: [k8s.ingressRule('shop.test', 'web', `/app-${id}`)] },
          { annotations: { [`nginx.ingress.kubernetes.io/${annotation}`]: snippet } },
        ),
      ),
    );
    const translate = createTranslator(testSettings(), fakeLibraries());
    const { events, configuration } = translate(testInput(clusterFrom([...BASICS, ...ingresses])));
    const printed = [...printedConfiguration(configuration).accessControls];
    return {
      messagesOf: (name: string) =>
        events
          .filter(({ reason, object }) => reason === 'UnsupportedAnnotation' && object.name === name)
          .map(({ message }) => message),
      programs: printed.flatMap((control) =>
        control.type === 'snippets' ? [control.program.route, control.program.servers] : [],
      ),
    };
  };

  for (const annotation of ['configuration-snippet', 'server-snippet']) {
    const last = 'proxy_set_header X-User $unknown; location /admin { auth_basic on; }';

    it(`gets 100 Events, the worst among them, and one about the rest: ${annotation}`, () => {
      const messages = translated(annotation, unsupported(1000) + last).messagesOf('app-0');
      expect(messages).to.have.length(101);
      for (const text of ['get 503', 'without x-user', 'has more directives'])
        expect(messages.join()).to.include(text);
      expect(translated(annotation, unsupported(100)).messagesOf('app-0')).to.have.length(100);
    });

    it(`is served like one with a few, and hides no problem of another Ingress: ${annotation}`, () => {
      const [few, many] = [1, 1000].map((count) => translated(annotation, unsupported(count) + last, 'b;'));
      expect(JSON.stringify(many!.programs)).to.include('x-user');
      expect(many!.programs).to.deep.equal(few!.programs);
      expect(many!.messagesOf('app-1').join()).to.include('has "b"');
    });
  }
});
