import { expect } from 'chai';

import { DEFAULT_LISTENER_SETTINGS } from '../../../src/shared/ir/listener.js';
import { parseOptions } from '../../../src/options/parse-options.js';
import { LOG_SIGNAL, SPAN_SIGNAL } from '../../../src/shared/telemetry/tracing/signals.js';

describe('parseOptions', () => {
  it('returns all defaults for an empty file', () => {
    const options = parseOptions('', 'conf.yaml');
    expect(options.management).to.deep.equal({
      address: '127.0.0.1',
      port: 8484,
      tokenFile: undefined,
      kubernetesTokens: false,
      shutdownDelayMs: 0,
      drainTimeoutMs: 30_000,
      historyBytes: 8 * 1024 * 1024,
    });
    expect(options.caches['default']?.maxSizeBytes).to.equal(512 * 1024 * 1024);
    expect(options.purge.tagFields).to.deep.equal(['cache-tag', 'surrogate-key']);
    expect(options.listeners['default']).to.deep.equal(DEFAULT_LISTENER_SETTINGS);
  });

  it("sends each signal to its own path, whichever of them ends a tracer's endpoint", () => {
    const urlsOf = (path: string): readonly string[] => {
      const text = `{access_log: {tracing_name: a}, tracing: {a: {provider: otlp, endpoint: 'a.test${path}'}}}`;
      const { endpoint } = parseOptions(text, 'test').tracing['a']!;
      return [SPAN_SIGNAL.urlOf(endpoint), LOG_SIGNAL.urlOf(endpoint)];
    };
    for (const path of ['/otlp/v1/logs?b=c', '/otlp/v1/traces?b=c'])
      expect(urlsOf(path)).to.deep.equal([
        'http://a.test/otlp/v1/traces?b=c',
        'http://a.test/otlp/v1/logs?b=c',
      ]);
    expect(() => urlsOf('/otlp')).to.throw('ends in /v1/traces or /v1/logs');
  });

  it('ignores the published Service while the gateway is read-only', () => {
    const published = (isReadOnly: boolean) =>
      parseOptions(
        `kubernetes: {read_only: ${isReadOnly}, published_service: {namespace: a, name: b}}`,
        'test',
      ).kubernetes.publishedService;
    expect([published(false), published(true)]).to.deep.equal([{ namespace: 'a', name: 'b' }, undefined]);
  });

  type Fault = readonly [name: string, text: string, messages: readonly string[]];
  const faults: readonly Fault[] = [
    [
      'an unknown key, with the nearest one',
      'mgmt: {listen_prt: 1}',
      ['mgmt.listen_prt', 'did you mean listen_port?'],
    ],
    ['an unknown key at the top', 'colour: red', ['colour: unknown key']],
    [
      'a key of another section',
      'log_level: debug',
      ['log_level: unknown key, did you mean logging.log_level?'],
    ],
    [
      'an unknown key below a name',
      'caches: {big: {memory: {max_size: 1}}}',
      ['caches.big.memory.max_size: unknown key'],
    ],
    [
      'a number where a duration belongs',
      'kubernetes: {resync_interval: 3}',
      ['kubernetes.resync_interval: must be a duration'],
    ],
    ['a duration without unit', 'mgmt: {shutdown_delay: "3"}', ['mgmt.shutdown_delay: must be a duration']],
    [
      'a range that is none',
      'listeners: {default: {trusted_proxies: [x]}}',
      ['trusted_proxies.0: must be an IP address or'],
    ],
    [
      'a word that is not offered',
      'engine: {transport: quic}',
      ['engine.transport: must be one of auto, epoll, handle, net'],
    ],
    ['broken YAML, with the line', 'a: 1\nb: [', ['line 2']],
    [
      'a second document',
      'mgmt: {}\n---\nmgmt: {}',
      ['line 2: only one YAML document is allowed: remove the line ---'],
    ],
    ['an alias without its anchor', 'mgmt: *x', ['Unresolved alias']],
    ['a key given twice', 'mgmt: {}\nmgmt: {}', ['unique']],
    [
      'lease times that cannot work',
      'kubernetes: {leader_election: {renew_deadline: 20s}}',
      ['renew_deadline: must be shorter'],
    ],
    [
      'options that are mutually exclusive',
      'kubernetes: {watch_namespaces: [a], namespace_selector: {b: c}}',
      ['are mutually exclusive'],
    ],
    [
      'a wrong name among the listeners',
      'listeners: {Default: {}}',
      ['listeners.Default: unknown key, did you mean default? (must be default or a port, such as 443)'],
    ],
    ...['http', '80,443', '0.0.0.0:80', '70000', '0'].map((name): Fault => [
      `a listener called ${name}`,
      `listeners: {"${name}": {}}`,
      [`listeners.${name}: unknown key (must be default or a port, such as 443)`],
    ]),
    ...['5xx', '200', 'abc'].map((status): Fault => [
      `a negative cache for ${status}`,
      `negative_caches: {main: {"${status}": 1s}}`,
      [`negative_caches.main.${status}: unknown key (must be a status from 300 to 599, such as 404)`],
    ]),
    [
      'every name of a section that must not be',
      'negative_caches: {main: {"a/b": 1s, 404: 1s, abc: 1s}}',
      ['negative_caches.main.a/b: unknown key', 'negative_caches.main.abc: unknown key'],
    ],
    [
      'a size that is none, with an example',
      'caches: {default: {memory: {max_size_bytes: 10m}}}',
      ['max_size_bytes: must be a size, such as 512Mi, 10MB or 10485760 (bytes)'],
    ],
    [
      'a key that is missing',
      'kubernetes: {published_service: {name: a}}',
      ['kubernetes.published_service.namespace: is missing'],
    ],
    ['a value where a section belongs', 'mgmt: 8484', ['mgmt: must be a section with keys']],
    ['a list where a section belongs', 'caches: [default]', ['caches: must be a section with keys']],
    ['a file that is no mapping', '- a', ['the file: must be a section with keys']],
    [
      'class parameters that cannot be honoured',
      'kubernetes: {defaults: {timeout: 5, cache_name: big}}',
      ['kubernetes.defaults.timeout: "5"', 'kubernetes.defaults.cache_name: "big" is not defined in caches'],
    ],
    ['every fault at once', 'mgmt: {listen_port: 99999}\nfoo: 1', ['mgmt.listen_port', 'foo: unknown key']],
  ];
  for (const [name, text, messages] of faults) {
    it(`refuses ${name}`, () => {
      const parse = (): unknown => parseOptions(text, 'conf.yaml');
      expect(parse).to.throw('conf.yaml is invalid');
      for (const message of messages) expect(parse).to.throw(message);
    });
  }

  it('never quotes an invalid line, which may contain a password', () => {
    expect(() => parseOptions('mgmt: {}\npassword: "secret', 'conf.yaml')).to.throw(/line 2: (?!.*secret)/s);
  });

  it('accepts the common spellings of sizes, numbers, booleans and log levels', () => {
    const options = parseOptions(
      `caches: {default: {memory: {max_size_bytes: 512Mi}, max_object_size_bytes: "10485760"}}
listeners: {"443": {max_request_body_size_bytes: 10MB, proxy_protocol: "true"}, default: {max_request_body_size_bytes: -1}}
mgmt: {listen_port: "9000"}
logging: {log_level: WARNING}`,
      'test',
    );
    expect(options.caches).to.deep.equal({
      default: { maxSizeBytes: 512 * 1024 * 1024, maxObjectSizeBytes: 10_485_760 },
    });
    expect(options.listeners['443']).to.include({ maxRequestBodyBytes: 10_000_000, proxyProtocol: true });
    expect(options.listeners['default']).to.include({ maxRequestBodyBytes: -1 });
    expect(options.management.port).to.equal(9000);
    expect(options.logging.level).to.equal('warn');
  });

  it('reads 0s as no time limit', () => {
    const { listeners } = parseOptions(
      'listeners: {default: {keep_alive_timeout: 0s}, "80": {keep_alive_timeout: 620s}}',
      'test',
    );
    expect(listeners['default']?.keepAliveTimeoutMs).to.be.above(12 * 86_400_000);
    expect(listeners['80']?.keepAliveTimeoutMs).to.equal(620_000);
  });

  it('treats a key without a value as absent', () => {
    const text = 'mgmt:\nkubernetes:\n  defaults:\n    timeout:\ncaches:\n  default:\n  big:\n';
    const { caches, ...options } = parseOptions(text, 'test');
    const { caches: defaultCaches, ...defaults } = parseOptions('', 'test');
    expect(options).to.deep.equal(defaults);
    expect(caches).to.deep.equal({ ...defaultCaches, big: defaultCaches['default'] });
  });

  it('gives overrides precedence over the file', () => {
    const overrides = { engine: { workers: 3 }, logging: {} };
    const options = parseOptions('engine: {workers: 1, transport: net}', 'test', overrides);
    expect(options.engine).to.include({ workers: 3, transport: 'net' });
  });
});
