/** Where the spans of a tracer go. */
export interface TracerOptions {
  /** `none`: nowhere; the trace of a request is passed on to its backend nevertheless. */
  readonly provider: 'otlp' | 'stdout' | 'none';
  /** Address that spans are posted to. */
  readonly endpoint: string;
  readonly serviceName: string;
  readonly timeoutMs: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly isCompressed: boolean;
  /** Share of the requests without a trace of their own that begin one; the others follow their client. */
  readonly sampleRate: number;
  /** Added to each span. */
  readonly tags: Readonly<Record<string, string>>;
  /** Names of attributes that are left out. */
  readonly omittedTags: readonly string[];
}

export type Tracers = Readonly<Record<string, TracerOptions>>;
