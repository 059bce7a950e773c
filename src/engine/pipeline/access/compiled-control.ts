import type { IdentityFields } from '../exchange/message/identity-fields.js';
import type { AccessControl } from '../../../shared/ir/access-control.js';
import type { Revealed } from '../../../shared/util/revealed.js';
import type { StepOutcome } from '../exchange/steps/step-outcome.js';
import type { UpstreamTarget } from '../exchange/backend/upstream.js';
import type { PipelineExchange, StepExchange } from '../exchange/exchange.js';
import type { Snapshot } from '../exchange/steps/request-edits.js';
import type { ResponseHead } from '../exchange/message/heads.js';
import type { MirrorSender } from '../filters/mirror.js';
import type { Signer } from '../filters/signer.js';
import type { TimerWheel } from '../../base/time/timer-wheel.js';
import type { CredentialSource } from '../exchange/authentication/credentials.js';

/**
 * A compiled access control. One object serves all rules that refer to it while its content is unchanged. It
 * keeps no per-request state.
 */
export interface CompiledControl {
  /** The request headers in which it tells the backend who the caller is. */
  readonly identityFields?: IdentityFields;
  /** The credentials that it reads. Less trusted steps and the backend do not get them. Only for an `authenticator`. */
  readonly credentials?: CredentialSource | undefined;
  /** Whether it reads the caller or an identity header, and so has to run after authentication. */
  needsIdentity?(isIdentityHeader: (name: string) => boolean): boolean;
  /** The request headers by which a limit counts. */
  readonly keyHeaders?: readonly string[];
  /** Like `admit`, for a limit that takes its keys from an earlier state of the request. */
  admitBy?(exchange: PipelineExchange, request: Snapshot): StepOutcome;
  /** Edits the request as a rewrite's `admit` would. It never responds, and has no other effect. */
  edit?(exchange: PipelineExchange): void;
  /** The headers that a rewrite changes. Undefined if they are unknown, or it changes more than headers. */
  readonly editedHeaders?: readonly string[] | undefined;
  /** Like a filter's `admit`. Where that would respond or fail, it only returns `SUSPENDED` unless `isFinal` is true. */
  attempt?(exchange: PipelineExchange, isFinal: () => boolean): StepOutcome;
  /** Whether it has allowed the request for a path that it treats differently from the current one. */
  guardsNewPath?(exchange: StepExchange): boolean;
  /** Whether it sends the request to a backend of its own. Less trusted steps then cannot change the URL. */
  ownsBackend?(exchange: PipelineExchange): boolean;
  /** Allows the request, responds to it, or suspends it until an external check completes. */
  admit(exchange: PipelineExchange): StepOutcome;
  /** The verdict of `admit` for a connection or session that has no requests. Undefined if it cannot be determined. */
  allowsAddress?(address: string): boolean | undefined;
  /**
   * Called once all controls have allowed the request. Removes data that the control needed and the backend must not
   * see.
   */
  release?(exchange: PipelineExchange): void;
  /** Changes the response to an allowed request. */
  respond?(exchange: PipelineExchange, head: ResponseHead): void;
  /** Called when the control is no longer used. */
  close?(): void;
}

/** An access control in a worker. Messages cannot carry a class that hides its text, so its secrets are plain strings. */
export type PlainControl<C extends AccessControl = AccessControl> = Revealed<C>;

/** A control adds here what all its instances in a worker share, and its registry provides that. */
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
  /** Reports a control that cannot be compiled. */
  readonly onFault: (control: string, problem: string) => void;
  /** Reports a failure that may be temporary. */
  readonly onWarning: (control: string, problem: string) => void;
}

/** How workers run one type of control. Its position in a rule follows from its definition. */
export interface ControlStep<C extends AccessControl = AccessControl> {
  /** It changes the responses to allowed requests: all of them, or only those of backends. */
  readonly responds?: 'always' | 'from-backends';
  /** No rule refers to it, and its key may change with its content, so its slot is removed with it. */
  readonly isData?: boolean;
  /** Throws if the control cannot be used. All workers share the `memory` of `createMemory` and the `pool` of `createPool`. */
  compile(
    control: PlainControl<C>,
    services: ControlServices,
    memory: SharedArrayBuffer,
    pool: SharedArrayBuffer,
  ): CompiledControl;
  /** Runs on the main thread when a control is added or changed. It may keep the `previous` memory. */
  createMemory?(control: PlainControl<C>, previous?: SharedArrayBuffer): SharedArrayBuffer | undefined;
  /** Runs on the main thread for the first control of this type. All controls of the type share the result. */
  createPool?(): SharedArrayBuffer;
  /** Whether the memory of a control that is no longer served is kept, as `previous` for its return. */
  retainsMemory?(memory: SharedArrayBuffer): boolean;
  /** Runs on the main thread when a worker has died with requests in progress. */
  onWorkerLost?(memory: SharedArrayBuffer): void;
}

/** The types of controls. The engine imports none of them, and gets them from whatever composes it. */
export interface ControlTypes {
  readonly stepOf: (control: Pick<AccessControl, 'type'>) => ControlStep;
  /** The credentials that browsers send to every host of a domain, also to one that has no authenticator. */
  readonly domainCredentials: CredentialSource;
}
