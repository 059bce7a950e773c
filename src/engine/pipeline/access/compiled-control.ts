import type { CheckedConnection } from '../exchange/connection-record.js';
import type { IdentityFields } from '../exchange/message/identity-fields.js';
import type { AccessControl } from '../../../shared/ir/access-control.js';
import type { Revealed } from '../../../shared/util/revealed.js';
import type { RateRefusal } from '../exchange/steps/rate-charges.js';
import type { StepOutcome } from '../exchange/steps/step-outcome.js';
import type { UpstreamTarget } from '../exchange/backend/upstream.js';
import type { PipelineExchange, StepExchange } from '../exchange/exchange.js';
import type { Snapshot } from '../exchange/steps/request-edits.js';
import type { ResponseHead } from '../exchange/message/heads.js';
import type { MirrorSender } from '../filters/mirror.js';
import type { Signer } from '../filters/signer.js';
import type { TimerWheel } from '../../base/time/timer-wheel.js';
import type { CredentialSource } from '../exchange/authentication/credentials.js';
import type { DenialBatch } from './denial-recorder.js';

/**
 * A compiled access control. One object serves all rules that refer to it while its content is unchanged. It
 * keeps no per-request state.
 */
export interface CompiledControl {
  /** The request headers in which the control passes the caller's identity to the backend. */
  readonly identityFields?: IdentityFields;
  /** The credentials that an authenticator reads. They are hidden from less trusted steps and from the backend. */
  readonly credentials?: CredentialSource | undefined;
  /** Whether the control reads the caller or an identity header, and so has to run after authentication. */
  needsIdentity?(isIdentityHeader: (name: string) => boolean): boolean;
  /** The request headers in the key of a rate limit. */
  readonly keyHeaders?: readonly string[];
  /**
   * Like `admit`, but a rate limit takes its keys from `request`, which may be an earlier snapshot of the request. If it
   * refuses the request, it looks for a longer wait among the `others`.
   */
  admitBy?(exchange: PipelineExchange, request: Snapshot, others?: OtherLimits): StepOutcome;
  /** The refusal that a rate limit's `admitBy` would send now for the rate. Counts nothing. */
  peek?(exchange: PipelineExchange, request: Snapshot): RateRefusal | undefined;
  /** Set for a TricksterFilter that has `onResponse`. */
  readonly hasResponseHook?: boolean;
  /** The headers that a rewrite or filter changes. Undefined if they are unknown, or if it changes more than headers. */
  readonly editedHeaders?: readonly string[] | undefined;
  /** The headers that a rewrite sets or deletes. */
  readonly replacedHeaders?: readonly string[];
  /**
   * Whether the path now selects another `location` of the snippet than when the control allowed the request.
   */
  guardsNewPath?(exchange: StepExchange): boolean;
  /**
   * Whether the control sends the request to its own backend (`proxy_pass`). Less trusted steps then cannot change the
   * URL.
   */
  ownsBackend?(exchange: PipelineExchange): boolean;
  /** Allows the request, responds to it, or suspends it until an external check completes. */
  admit(exchange: PipelineExchange): StepOutcome;
  /**
   * Whether the control allows a TCP or TLS connection or a UDP session from this address. Undefined if that cannot
   * be determined.
   */
  allowsAddress?(address: string, connection: CheckedConnection): boolean | undefined;
  /**
   * Called once all controls have allowed the request. Removes data that the control needed and the backend must not
   * see.
   */
  release?(exchange: PipelineExchange): void;
  /** Changes a backend's response before any response step of the rule has added to it. */
  receive?(exchange: PipelineExchange, head: ResponseHead): void;
  /** Changes the response to an allowed request. */
  respond?(exchange: PipelineExchange, head: ResponseHead): void;
  /** Called when the control is no longer used. */
  close?(): void;
}

/** The other rate limits that are checked at the same step of a rule. */
export type OtherLimits = () => readonly CompiledControl[];

/**
 * An access control as a worker receives it. Secrets are plain strings, because a message between threads cannot carry
 * the class that hides them.
 */
export type PlainControl<C extends AccessControl = AccessControl> = Revealed<C>;

/**
 * The services that controls get. Each type of control may extend this interface with state that its
 * instances share within a worker. The registry of controls provides that state.
 */
// eslint-disable-next-line @typescript-eslint/no-empty-object-type -- filled by declaration merging
export interface ControlServices extends EngineServices {}

/** What controls need from the engine. */
export interface EngineServices {
  readonly upstream: (key: string) => UpstreamTarget | undefined;
  /** Another control of the current revision. */
  readonly control: (key: string) => CompiledControl | undefined;
  readonly wheel: TimerWheel;
  /** Signs with the keys that replicas share. */
  readonly signer: Signer;
  readonly mirror: MirrorSender;
  /** Publishes what a `DenialRecorder` has counted. */
  readonly onDenials: (batch: DenialBatch) => void;
  /** Reports a control that cannot be compiled. */
  readonly onFault: (control: string, problem: string) => void;
  /** Reports a failure that may be temporary. */
  readonly onWarning: (control: string, problem: string) => void;
}

/** How workers run one type of control. The type's definition decides where it runs among a rule's steps. */
export interface ControlStep<C extends AccessControl = AccessControl> {
  /** Set if the control changes the responses to allowed requests: all of them, or only those of backends. */
  readonly responds?: 'always' | 'from-backends';
  /** Set if the control has `receive`. */
  readonly receives?: true;
  /**
   * The control only holds data for other controls. No rule refers to it, and its key may change with its content, so
   * its slot is removed with it.
   */
  readonly isData?: boolean;
  /**
   * Throws if the control cannot be used. `memory` comes from `createMemory`, and `pool` from `createPool`.
   * All workers share both.
   */
  compile(
    control: PlainControl<C>,
    services: ControlServices,
    memory: SharedArrayBuffer,
    pool: SharedArrayBuffer,
  ): CompiledControl;
  /** Runs on the main thread when a control is added or changed. It may keep the `previous` memory. */
  createMemory?(control: PlainControl<C>, previous?: SharedArrayBuffer): SharedArrayBuffer | undefined;
  /** Set if the key of a control can change. `previous` is then the memory of the control that had the same name. */
  memoryNameOf?(control: PlainControl<C>): string;
  /** Runs on the main thread for the first control of this type. All controls of the type share the result. */
  createPool?(): SharedArrayBuffer;
  /** Whether to keep the memory of a removed control, and pass it as `previous` if the control is added again. */
  retainsMemory?(memory: SharedArrayBuffer): boolean;
  /** Runs on the main thread when a worker has died with requests in progress. */
  onWorkerLost?(memory: SharedArrayBuffer): void;
}

/** The registry of control types. The engine imports no control, so `app/workers` supplies this. */
export interface ControlTypes {
  readonly stepOf: (control: Pick<AccessControl, 'type'>) => ControlStep;
  /** The credentials that browsers send to every host of a domain, including hosts without an authenticator. */
  readonly domainCredentials: CredentialSource;
}
