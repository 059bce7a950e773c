import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { Libraries } from '../graph/libraries.js';
import { certificateNamesOf } from '../graph/references/certificate-secret.js';
import { Memo } from '../graph/memory/memo.js';
import type { GraphSettings } from '../graph/settings.js';
import type { PlannedStatuses } from '../planning/plan-policy-statuses.js';
import { AdoptedClasses, type CheckHistory, type ClassChecks } from './adopted-classes.js';
import { keyOfDefault, SecretsWithDefault, type DefaultCertificate } from './default-certificate.js';
import { IngressExpander } from './expand-ingresses.js';
import { HostTeamsResolver } from './host-teams.js';
import { cachedOwnEvents, ingressEvents, type OwnEvents } from './ingress-events.js';
import { IngressStatuses } from './ingress-statuses.js';
import type { ServedIngress } from './served-ingress.js';
import type { IngressSettings } from './settings.js';

interface Settings extends Pick<GraphSettings, 'controllerName' | 'defaults' | 'names' | 'assumesEndpoints'> {
  readonly ingress: IngressSettings;
  readonly defaultCertificate?: DefaultCertificate;
  readonly fallbackCertificate?: DefaultCertificate;
}

/** Wraps a translation that knows only the Gateway API, so that it serves Ingresses too. */
export class IngressTranslation {
  readonly #adopted: AdoptedClasses;
  readonly #expander: IngressExpander;
  readonly #ownEvents: OwnEvents;
  readonly #statuses = new IngressStatuses();
  readonly #byKey = new Memo<ReadonlyMap<string, ServedIngress>>();
  readonly #events = new Memo<PlannedStatuses['events']>();
  readonly #secrets: SecretsWithDefault;

  constructor(settings: Settings, libraries: Libraries) {
    const { ingress, controllerName, names, defaults, defaultCertificate, fallbackCertificate } = settings;
    const certificate = defaultCertificate ?? fallbackCertificate;
    const key = keyOfDefault(certificate);
    const certificates =
      key === undefined
        ? {}
        : defaultCertificate
          ? { defaultCertificate: key }
          : { fallbackCertificate: key };
    this.#adopted = new AdoptedClasses(ingress);
    this.#ownEvents = cachedOwnEvents(libraries);
    this.#expander = new IngressExpander(
      { ...ingress, ...certificates },
      {
        controllerName,
        names,
        assumesEndpoints: settings.assumesEndpoints === true,
        teams: new HostTeamsResolver({ controllerName, names, defaults }),
        regexProblem: (pattern) => libraries.regexProblem(pattern),
        geoDatabases: names.geoDatabases,
        certificateNames: (name, secret) => certificateNamesOf(name, secret, libraries),
      },
    );
    this.#secrets = new SecretsWithDefault(certificate);
  }

  translate<I extends { readonly cluster: ClusterSnapshot }, T extends PlannedStatuses>(
    input: I,
    history: CheckHistory,
    translate: (expanded: I) => T,
  ): T & { readonly classChecks: ClassChecks } {
    const classChecks = this.#adopted.check(input.cluster, history);
    const {
      cluster,
      ingresses,
      implied,
      events: own,
    } = this.#expander.expand(input.cluster, classChecks.problems);
    const translation = translate({
      ...input,
      cluster: ingresses.length === 0 ? cluster : this.#secrets.addTo(cluster),
    });
    if (ingresses.length + implied.length + own.length === 0) return { ...translation, classChecks };
    const served = this.#byKey.get('all', [ingresses], () => new Map(ingresses.map((one) => [one.key, one])));
    const events = this.#events.get('all', [translation.events, served, own], () =>
      ingressEvents([...translation.events, ...own], served, this.#ownEvents),
    );
    const statuses = this.#statuses.of(translation.statuses, served);
    return { ...translation, statuses, events, classChecks };
  }
}
