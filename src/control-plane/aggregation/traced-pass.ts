import type { ProxyEngine } from '../../shared/ir/proxy-engine.js';
import { type PassPhase, passSpans, type SpanConsumer } from '../../shared/telemetry/tracing/pass-spans.js';
import type { Clock } from '../../shared/util/async/clock.js';
import type { Pass } from './aggregator.js';
import type { PassInput, PassOutcome, Translate } from './control-pass.js';

interface TracedParts {
  readonly translate: Translate;
  readonly engine: Pick<ProxyEngine, 'apply'>;
}

/** Wraps a pass and times its phases. Each run is a separate trace, and only one runs at a time. */
export class TracedPass implements Pass {
  readonly #pass: { run(input: PassInput): Promise<PassOutcome | undefined> };
  readonly #clock: Clock;
  readonly #consumer: SpanConsumer;
  #phases: PassPhase[] = [];

  constructor(
    { translate, engine }: TracedParts,
    { clock, consumer }: { readonly clock: Clock; readonly consumer: SpanConsumer },
    create: (parts: TracedParts) => { run(input: PassInput): Promise<PassOutcome | undefined> },
  ) {
    this.#clock = clock;
    this.#consumer = consumer;
    this.#pass = create({
      translate: (input) => {
        const end = this.#begin('kgw.translate');
        try {
          return translate(input);
        } finally {
          end();
        }
      },
      engine: {
        apply: (configuration) => engine.apply(configuration).finally(this.#begin('kgw.apply')),
      },
    });
  }

  async run(input: PassInput): Promise<PassOutcome | undefined> {
    this.#phases = [];
    const startMs = this.#clock.now();
    const outcome = await this.#pass.run(input);
    const take = this.#consumer();
    if (take) {
      const pass = { name: 'kgw.reconcile', startMs, endMs: this.#clock.now() };
      const { result } = outcome ?? {};
      take(
        passSpans(
          {
            ...pass,
            attributes: result ? { revision: result.revision } : {},
            ...(!result && { failure: 'still serving the last valid configuration' }),
          },
          this.#phases,
        ),
      );
    }
    return outcome;
  }

  #begin(name: string): () => void {
    const startMs = this.#clock.now();
    return () => {
      this.#phases.push({ name, startMs, endMs: this.#clock.now() });
    };
  }
}
