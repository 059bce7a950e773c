/**
 * The access controls between clients and rules.
 *
 * It compiles the access controls of the configuration into steps that an exchange runs before those of its
 * rule. It must not depend on where a control comes from. A control that is missing or cannot be compiled
 * denies every request.
 */
import type { HttpFilter } from '../../ir/http-filter.js';
import { messageOf } from '../../util/errors.js';
import type { RequestStep, ResponseStep } from '../exchange/exchange.js';
import { CONTINUE } from '../exchange/contracts/step-outcome.js';
import { ProxyHeaderControl, SnippetControl } from '../snippets/snippet-control.js';
import {
  type AuthenticationServices,
  compileAuthentication,
} from './authentication/compile-authentication.js';
import { IdentityRemover } from './authentication/identity-removal.js';
import { BodyGuard } from './body-limit.js';
import type { CompiledControl } from './compiled-control.js';
import { ControlSlot } from './control-slot.js';
import { DirectResponseStep } from './direct-response.js';
import { memoryOfControl } from './control-memory.js';
import { ErrorPageStep } from './error-pages.js';
import { HeaderGuard } from './header-acl.js';
import { AddressGuard } from './ip-acl.js';
import type { PlainControl } from './plain-control.js';
import { deferLimits } from './rate-limit/defer-limits.js';
import { type MirrorServices, RequestMirrorStep } from './request-mirrors.js';
import { RuleEvaluator } from './request-rule/request-rule.js';
import { ResponsePacer } from './response-rate.js';
import { LocationRewriter } from './response-rewriter.js';
import { RequestRewriter } from './rewriter/rewriter.js';
import { RateGuard } from './rate-limit/rate-limit.js';

type Controls = ReadonlyMap<string, PlainControl>;

/** What holds for all controls of a type, so that rules need not be compiled again when the content of one changes. */
const TRAITS: Readonly<Record<PlainControl['type'], ControlTraits>> = {
  'ip-acl': { restricts: true, responds: false, releases: false },
  'header-acl': { restricts: true, responds: false, releases: false },
  'rate-limit': { restricts: true, responds: true, releases: false },
  'body-limit': { restricts: true, responds: false, releases: false },
  'response-rate': { restricts: false, responds: false, releases: false },
  'error-pages': { restricts: false, responds: false, releases: false },
  rewriter: { restricts: false, responds: false, releases: false },
  'response-rewriter': { restricts: false, responds: true, releases: false },
  'request-copies': { restricts: false, responds: false, releases: false },
  'fixed-answer': { restricts: true, responds: false, releases: false },
  'request-rule': { restricts: true, responds: false, releases: false },
  snippets: { restricts: true, responds: true, releases: false },
  'snippet-proxy-headers': { restricts: false, responds: false, releases: false },
  'underscore-headers': { restricts: true, responds: false, releases: false },
  'identity-removal': { restricts: true, responds: false, releases: true },
  authentication: { restricts: true, responds: true, releases: true },
};

interface ControlTraits {
  /** It may keep a request from the backend, so it applies to every spelling of the paths of its rule. */
  readonly restricts: boolean;
  /** It also says something in the responses of those that it lets in. */
  readonly responds: boolean;
  /** It takes something out of requests when all such controls have let them in. */
  readonly releases: boolean;
}

/** These only prepare the response, and may come before controls that restrict. */
const PREPARING: ReadonlySet<PlainControl['type'] | undefined> = new Set([
  'error-pages',
  'response-rate',
] as const);

/** What controls need from the engine. */
export interface ControlServices extends AuthenticationServices, MirrorServices {
  readonly onFault: (control: string, problem: string) => void;
}

export interface ControlSteps {
  readonly requestSteps: readonly RequestStep[];
  readonly responseSteps: readonly ResponseStep[];
  /** They belong after the rule's ExternalAuth filters. */
  readonly authorizedSteps?: readonly RequestStep[];
}

/**
 * The controls of one worker. Rules hold a slot for each control that they name, so a control with new content is
 * replaced there and no rule has to be compiled again.
 */
export class AccessControls {
  /** Slots are never removed, because a control may return while rules still refer to it. */
  readonly #slots = new Map<string, ControlSlot>();
  readonly #services: ControlServices;
  #controls: Controls = new Map();

  constructor(services: ControlServices) {
    this.#services = services;
  }

  /** From now on these hold. What is the same object as before stays as it is, with all that it has counted. */
  apply(controls: Controls): void {
    if (controls === this.#controls) return;
    for (const [key, control] of controls)
      if (this.#controls.get(key) !== control) this.#slotOf(key).fill(this.#compile(control));
    for (const key of this.#controls.keys()) if (!controls.has(key)) this.#slotOf(key).fill(undefined);
    this.#controls = controls;
  }

  /** Returns the steps that run the controls with these keys. */
  steps(
    keys: readonly string[],
    controls = this.#controls,
    filters: readonly HttpFilter[] = [],
  ): ControlSteps {
    const has = (key: string, trait: keyof ControlTraits): boolean => {
      const control = controls.get(key);
      return control !== undefined && TRAITS[control.type][trait];
    };
    const slots = keys.map((key) => this.#slotOf(key));
    const releasing = slots.filter(({ key }) => has(key, 'releases'));
    // Those that follow may put something else where the credentials were.
    // A snippet may send the request to another rule, which needs the credentials again.
    const after =
      keys.findLastIndex((key) => has(key, 'releases') || controls.get(key)?.type === 'snippets') + 1;
    const authorizations = filters.filter((filter) => filter.type === 'external-auth');
    const isLimit = ({ key }: ControlSlot): boolean => controls.get(key)?.type === 'rate-limit';
    const { early, late } = deferLimits(slots, { isLimit, authenticators: releasing, authorizations });
    const hasFilters = authorizations.length > 0;
    return {
      requestSteps: [
        ...early.slice(0, after),
        ...releasing.map(({ releaseStep }) => releaseStep),
        ...(hasFilters ? [] : late),
        ...early.slice(after),
      ],
      ...(hasFilters && { authorizedSteps: late }),
      responseSteps: slots
        .filter(({ key }) => has(key, 'responds'))
        .map(({ key, responseStep }) =>
          controls.get(key)?.type === 'response-rewriter'
            ? { ...responseStep, isForBackends: true }
            : responseStep,
        ),
    };
  }

  /** The keys of `own`, plus those of `others` that restrict access. They run before anything changes the request. */
  merge(own: readonly string[], others: readonly string[]): readonly string[] {
    const restricts = (key: string): boolean => {
      const control = this.#controls.get(key);
      return !control || TRAITS[control.type].restricts;
    };
    const added = [...new Set(others)].filter((key) => !own.includes(key) && restricts(key));
    const changes = own.findIndex((key) => !restricts(key) && !PREPARING.has(this.#controls.get(key)?.type));
    return added.length === 0 ? own : own.toSpliced(changes < 0 ? own.length : changes, 0, ...added);
  }

  close(): void {
    for (const slot of this.#slots.values()) slot.fill(undefined);
  }

  #slotOf(key: string): ControlSlot {
    let slot = this.#slots.get(key);
    if (!slot) {
      slot = new ControlSlot(key);
      this.#slots.set(key, slot);
    }
    return slot;
  }

  #compile(control: PlainControl): CompiledControl | undefined {
    try {
      return compile(control, this.#services);
    } catch (error) {
      this.#services.onFault(control.key, messageOf(error));
      return undefined;
    }
  }
}

const UNDERSCORE_FILTER: CompiledControl = {
  admit: ({ request }) => {
    request.fields.removeUnderscored();
    return CONTINUE;
  },
};

// eslint-disable-next-line complexity -- one case for each type
function compile(control: PlainControl, services: ControlServices): CompiledControl {
  switch (control.type) {
    case 'ip-acl':
      return new AddressGuard(control);
    case 'header-acl':
      return new HeaderGuard(control);
    case 'rate-limit':
      return new RateGuard(control, memoryOfControl(control));
    case 'body-limit':
      return new BodyGuard(control);
    case 'response-rate':
      return new ResponsePacer(control);
    case 'error-pages':
      return new ErrorPageStep(control, services);
    case 'rewriter':
      return new RequestRewriter(control);
    case 'response-rewriter':
      return new LocationRewriter(control);
    case 'request-copies':
      return new RequestMirrorStep(control, services);
    case 'fixed-answer':
      return new DirectResponseStep(control);
    case 'request-rule':
      return new RuleEvaluator(control);
    case 'snippets':
      return new SnippetControl(control);
    case 'snippet-proxy-headers':
      return new ProxyHeaderControl();
    case 'underscore-headers':
      return UNDERSCORE_FILTER;
    case 'identity-removal':
      return new IdentityRemover(control);
    case 'authentication':
      return compileAuthentication(control, services);
  }
}
