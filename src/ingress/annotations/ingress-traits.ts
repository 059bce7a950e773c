import type { HttpRouteFilter } from '../../apis/gateway/http-filter.js';
import type { HttpHeaderMatch } from '../../apis/gateway/http-route.js';
import type { HttpRouteRule } from '../../apis/gateway/index.js';
import type { TricksterTrafficPolicy } from '../../apis/policy/traffic/trickster-traffic-policy.js';
import type { TricksterCachePolicy } from '../../apis/policy/trickster-cache-policy.js';
import type { TlsOptions } from '../../graph/references/tls-options.js';
import type { RewriteInstruction } from '../../formats/http/rewrite-instruction.js';
import type { Directive } from '../../snippets/parse-directives.js';
import type { AnnotationProblem, AnnotationOrigin } from './annotation-reader.js';
import { joinFilters } from './join-filters.js';

/** What becomes of requests without TLS. */
export interface HttpsRedirect {
  readonly statusCode: 301 | 302 | 303 | 307 | 308;
  /** Also for hosts without a certificate here: something before this gateway has one. */
  readonly always: boolean;
  /** These are served without TLS as well. */
  readonly exceptPaths: readonly string[];
}

/** Its paths get some of the requests for the same paths of another Ingress, of `total` as many as `weight`. */
export interface CanaryTraits {
  readonly weight: number;
  readonly total: number;
  /** Without a match `always` and `never` decide; another value leaves it to the cookie. */
  readonly header?: { readonly name: string; readonly match?: Pick<HttpHeaderMatch, 'type' | 'value'> };
  /** Likewise, else it is left to the weight. */
  readonly cookie?: string;
}

export interface BackendTlsTraits {
  readonly isVerified: boolean;
  /** What the certificate of the backend is for; absent: the name of its Service. */
  readonly serverName?: string;
  /** A Secret with the CA of backends, with what they are shown, or with both. */
  readonly secret?: string;
  /** Further ones of its BackendTLSPolicy. */
  readonly options: TlsOptions;
}

/** Absent `authentication`: nobody can tell, so nobody is let in. */
export interface ClientCertificateTraits {
  readonly authentication?: NonNullable<
    NonNullable<TricksterTrafficPolicy['spec']['authentication']>['clientCertificate']
  >;
}

/** The directives of one snippet annotation or ConfigMap key, or those that another annotation stands for. */
export interface SnippetPart {
  readonly context: 'http' | 'server' | 'location' | 'auth';
  readonly origin: AnnotationOrigin;
  /** Set if every Ingress has it, because it comes from the ConfigMap. */
  readonly isGlobal?: boolean;
  readonly directives: readonly Directive[];
}

/** Another name for the hosts of an Ingress. */
export interface HostAlias {
  readonly host: string;
  /** A regular expression for the whole name. `host` is then a wildcard that covers it. */
  readonly pattern?: string;
}

/** A Service that answers in place of errors, and of Services without endpoints. */
export interface ErrorService {
  /** `namespace/name`. */
  readonly key: string;
  readonly statuses: readonly string[];
  /** Whether errors of backends are replaced as well, not only those of the gateway. */
  readonly replacesBackends: boolean;
}

/** How the paths of an Ingress are read, and what becomes of them. */
export interface PathTraits {
  /** They are regular expressions, without regard to case, that paths begin with; so are those of all Ingresses of the host. */
  readonly areRegex: boolean;
  /** What a path becomes; one that is the same stays. */
  readonly target?: string;
}

/** How its own paths are read by our annotations: other Ingresses of the host are not concerned. */
export interface OwnPaths {
  /** Those of type `ImplementationSpecific` are regular expressions that paths begin with. */
  readonly hasRegex: boolean;
  /** What takes the place of the part that a path has matched. */
  readonly replacement?: string;
}

/**
 * What an Ingress asks for beyond its fields, in words of the Gateway API and of our policies: whatever an annotation
 * does, a route with policies can do as well.
 */
export interface IngressTraits {
  readonly traffic?: Omit<TricksterTrafficPolicy['spec'], 'targetRefs' | 'requestRewriter' | 'mirror'>;
  /** A policy of its own: when nobody can be sent copies, everything else holds. */
  readonly mirror?: NonNullable<TricksterTrafficPolicy['spec']['mirror']>;
  /** Changes of requests, of several annotations one after the other. */
  readonly requestRewriter?: readonly RewriteInstruction[];
  readonly cache?: Omit<TricksterCachePolicy['spec'], 'targetRefs'>;
  /** Of each rule, before those of its backends. */
  readonly filters?: readonly HttpRouteFilter[];
  readonly rule?: Pick<HttpRouteRule, 'timeouts' | 'retry' | 'sessionPersistence'>;
  /** How TLS is made with backends; absent: it is not. */
  readonly backendTls?: BackendTlsTraits;
  /** Of the listeners of its hosts, whichever Ingress serves a path there. */
  readonly tlsOptions?: TlsOptions;
  /** What certificates clients have to show at its hosts, whichever Ingress serves them there. */
  readonly clientCertificate?: ClientCertificateTraits;
  /** Whoever serves this path at the same host is asked who may come in. */
  readonly authPath?: string;
  /** The `namespace/name` of the Service in `auth-url`, if it is in another namespace and the Ingress may call it. */
  readonly grantedAuthService?: string;
  readonly snippets?: readonly SnippetPart[];
  readonly errorService?: ErrorService;
  /** TLS connections go to the backend as they are. */
  readonly passesTls?: boolean;
  readonly canary?: CanaryTraits;
  readonly httpsRedirect?: HttpsRedirect;
  /** `Strict-Transport-Security` of responses over TLS. */
  readonly strictTransport?: string | undefined;
  readonly paths?: PathTraits;
  readonly ownPaths?: OwnPaths;
  /** Paths of type `ImplementationSpecific` are compared as text, as nginx compares a `location`. */
  readonly hasTextPrefixes?: boolean;
  /** Further hosts that everything of those of its rules is served at. */
  readonly aliases?: readonly HostAlias[];
  /** Whether `www.a.test` sends clients to `a.test`, or the other way round: to the one that has a rule. */
  readonly redirectsWww?: boolean;
  /** Where whoever asks for `/` is sent. */
  readonly appRoot?: string;
  readonly problems?: readonly AnnotationProblem[];
}

/** Later ones win where both set a field of a policy, of its `backends` or of a rule; lists add up. */
export function mergeTraits(parts: readonly IngressTraits[]): IngressTraits {
  return parts.reduce(
    (all, part) => ({
      ...all,
      ...part,
      ...((all.traffic ?? part.traffic) && { traffic: mergeGroups(all.traffic, part.traffic) }),
      ...((all.cache ?? part.cache) && { cache: { ...all.cache, ...part.cache } }),
      ...((all.rule ?? part.rule) && { rule: { ...all.rule, ...part.rule } }),
      filters: joinFilters(both(all.filters, part.filters)),
      requestRewriter: both(all.requestRewriter, part.requestRewriter),
      snippets: both(all.snippets, part.snippets),
      problems: both(all.problems, part.problems),
    }),
    {},
  );
}

type Traffic = NonNullable<IngressTraits['traffic']>;

function mergeGroups(all: Traffic = {}, part: Traffic = {}): Traffic {
  const backends = { ...all.backends, ...part.backends };
  const nginx = { ...all.nginx, ...part.nginx };
  return {
    ...all,
    ...part,
    ...((all.backends ?? part.backends) && { backends }),
    ...((all.nginx ?? part.nginx) && { nginx }),
  };
}

function both<T>(some: readonly T[] = [], more: readonly T[] = []): readonly T[] {
  return [...some, ...more];
}

/** Paths whose guard cannot be supported are closed. */
export function closedWhereUnguarded(traits: IngressTraits): IngressTraits {
  if (!traits.problems?.some(({ isGuard }) => isGuard)) return traits;
  // Nothing else holds: a password would get past the addresses where one of both is enough.
  return { ...traits, traffic: { ipACL: { default: 'deny', status: 503 } } };
}
