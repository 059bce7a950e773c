/**
 * Keeps a class of another controller from starting if serving it would drop a restriction that is not on its Ingresses:
 * the less public address of that controller's Services, or the access settings of an ingress-nginx ConfigMap that the
 * class does not get.
 *
 * Those objects are not ours, and change when the controller is removed. A class that was served has therefore passed its
 * checks for good. Only a change on our side, such as a more public Service, makes it take one again.
 */
import { messageText } from '../../shared/causes/problem-message.js';
import { changedKeys } from '../../shared/util/collections/differences.js';
import { shareStructure } from '../../shared/util/collections/share-structure.js';
import { type ClusterSnapshot, EMPTY_CLUSTER } from '../apis/cluster-snapshot.js';
import type { ConfigMap } from '../apis/core/config-map.js';
import type { Service } from '../apis/core/service.js';
import { controllerOfClass } from '../apis/ingress/foreign-annotations.js';
import {
  controllerOfService,
  isNamedLikeNginx,
  isNginxConfigMap,
} from '../apis/ingress/former-controller.js';
import { classNameOf, type Ingress } from '../apis/ingress/ingress.js';
import { NGINX_CONTROLLER } from '../apis/ingress/ingress-class.js';
import { keyOf } from '../apis/meta.js';
import { gapOf } from '../apis/source-gaps.js';
import { exposureOf, EXPOSURES } from '../graph/addresses/service-restrictions.js';
import { namesHostname, RESTORED_LINE } from '../graph/conflicts/host-record.js';
import { Memo } from '../graph/memory/memo.js';
import type { AnnotationProblem } from './annotations/annotation-reader.js';
import { type Adopted, installedWith, lacksConfigMap, restrictionOfClass } from './former-installation.js';
import { claimIngress, type IngressSettings } from './settings.js';

/** The problem of each class that has one, by its name. With `isGuard`, the class is closed. */
export type ClassProblems = ReadonlyMap<string, AnnotationProblem>;

export interface ClassChecks {
  readonly problems: ClassProblems;
  /** As `CLASS:CHECK`, sorted. A check is `ConfigMap`, or the exposure of the gateway's Service. */
  readonly passed: readonly string[];
  /** While there is no record, describes each closed class. Read-only replicas may have passed its checks. */
  readonly closed: readonly string[];
}

/** What is known of the checks that classes have passed. */
export interface CheckHistory {
  readonly record: {
    readonly text: string;
    readonly hostnames: string;
    readonly passedChecks: readonly string[] | undefined;
  };
  /** By this process. */
  readonly passedChecks: readonly string[];
}

interface Check {
  readonly name: string;
  readonly problem: AnnotationProblem | undefined;
  readonly isPassed: boolean;
}

const NO_CHECKS: ClassChecks = { problems: new Map(), passed: [], closed: [] };
const CONFIG_MAP_CHECK = 'ConfigMap';

export class AdoptedClasses {
  readonly #settings: IngressSettings;
  readonly #services = new Map<string, Service>();
  readonly #configMaps = new Map<string, ConfigMap>();
  #seen = EMPTY_CLUSTER;
  readonly #ingresses = new Memo<readonly Ingress[]>((_, ingresses) => ingresses);
  #checks = NO_CHECKS;

  constructor(settings: IngressSettings) {
    this.#settings = settings;
  }

  /** The parts of the result keep their identity while they are the same. */
  check(cluster: ClusterSnapshot, history: CheckHistory): ClassChecks {
    if ((this.#settings.adoptedControllers ?? []).length === 0) return NO_CHECKS;
    this.#follow(cluster);
    const known = new Set([...(history.record.passedChecks ?? []), ...history.passedChecks]);
    const classes = this.#classesOf(cluster);
    const results = classes.map((ingressClass) => {
      const { name } = ingressClass.metadata;
      const checks = [
        ...this.#checkAddress(ingressClass, cluster, known, history.record),
        ...this.#checkConfigMap(ingressClass, known),
      ];
      const failed = checks.find(({ problem, isPassed }) => problem && !isPassed)?.problem;
      const isServed = (): boolean => !failed && isCurrent(cluster) && this.#isInUse(name, cluster);
      const passed = checks.filter(({ isPassed }) => isPassed || isServed());
      const warning = checks.find((one) => one.name === CONFIG_MAP_CHECK)?.problem;
      const problem = failed ?? (warning && { ...warning, isGuard: false });
      const mayBeServed = history.record.text === '' && failed && this.#isInUse(name, cluster);
      const closed = mayBeServed ? [describeClosed(name, failed)] : [];
      return { name, problem, closed, passed: passed.map((one) => `${name}:${one.name}`) };
    });
    // An IngressClass can be deleted and created again, and a restore may not have brought it back yet.
    const awaited = [...known].filter((entry) => {
      const name = entry.slice(0, entry.lastIndexOf(':'));
      if (classes.some(({ metadata }) => metadata.name === name)) return false;
      const namesIt = (one: Ingress): boolean => classNameOf(one) === name;
      return history.record.text.startsWith(RESTORED_LINE) || cluster.Ingress.values().some(namesIt);
    });
    const before = this.#checks;
    const problems = results.flatMap(({ name, problem }) =>
      problem ? [[name, shareStructure(before.problems.get(name), problem)] as const] : [],
    );
    const isSame =
      problems.length === before.problems.size &&
      problems.every(([name, one]) => before.problems.get(name) === one);
    return (this.#checks = {
      problems: isSame ? before.problems : new Map(problems),
      passed: shareStructure(before.passed, [...awaited, ...results.flatMap(({ passed }) => passed)].sort()),
      closed: results.flatMap(({ closed }) => closed),
    });
  }

  #follow(cluster: ClusterSnapshot): void {
    follow(
      this.#services,
      this.#seen.Service,
      cluster.Service,
      (one) => one.metadata.deletionTimestamp === undefined && controllerOfService(one) !== undefined,
    );
    follow(this.#configMaps, this.#seen.ConfigMap, cluster.ConfigMap, (one) =>
      isNginxConfigMap(one.metadata),
    );
    this.#seen = cluster;
  }

  #ingressesOf(name: string, { Ingress, IngressClass }: ClusterSnapshot): readonly Ingress[] {
    return this.#ingresses.get(name, [Ingress, IngressClass], () =>
      [...Ingress.values()].filter(
        (one) => claimIngress(one, IngressClass, this.#settings)?.className === name,
      ),
    );
  }

  #isInUse(name: string, cluster: ClusterSnapshot): boolean {
    const { tcpServicesConfigMap, udpServicesConfigMap, className = name } = this.#settings;
    if (className !== name) return false;
    return (
      (tcpServicesConfigMap ?? udpServicesConfigMap) !== undefined ||
      this.#ingressesOf(name, cluster).length > 0
    );
  }

  /** The legacy annotation can name a class of ingress-nginx that has no IngressClass. */
  #classesOf({ IngressClass }: ClusterSnapshot): readonly Adopted[] {
    const { adoptedControllers = [], className: name } = this.#settings;
    const legacy =
      name !== undefined && !IngressClass.has(name) && adoptedControllers.some(isNamedLikeNginx)
        ? [{ metadata: { name }, spec: { controller: NGINX_CONTROLLER } }]
        : [];
    return [
      ...legacy,
      ...[...IngressClass.values()].filter(({ spec }) => adoptedControllers.includes(spec.controller)),
    ];
  }

  #checkConfigMap(ingressClass: Adopted, known: ReadonlySet<string>): readonly Check[] {
    if (!lacksConfigMap(ingressClass, this.#configMaps, this.#settings)) return [];
    const restriction = restrictionOfClass(ingressClass, this.#configMaps);
    const message =
      this.#settings.nginxConfigMap === undefined
        ? 'restricts access in ingress-nginx, but the gateway does not read this ConfigMap: name it in kubernetes.ingress.nginx_configmap'
        : 'restricts access in ingress-nginx, but does not apply to this class: serve the class with an installation of its own, and name this ConfigMap in its kubernetes.ingress.nginx_configmap';
    return [
      {
        name: CONFIG_MAP_CHECK,
        problem: restriction && { ...restriction, type: 'unsupported', message, isGuard: true },
        isPassed: known.has(`${ingressClass.metadata.name}:${CONFIG_MAP_CHECK}`),
      },
    ];
  }

  #checkAddress(
    ingressClass: Adopted,
    cluster: ClusterSnapshot,
    known: ReadonlySet<string>,
    record: CheckHistory['record'],
  ): readonly Check[] {
    const { ownService = '', allowsPublicAddress = false } = this.#settings;
    if (allowsPublicAddress) return [];
    const { name } = ingressClass.metadata;
    const own = cluster.Service.get(ownService);
    const exposure = own ? exposureOf(own) : 0;
    const earlier = EXPOSURES.slice(exposure).findLast((one) => known.has(`${name}:${one}`));
    if (earlier) return [{ name: earlier, problem: undefined, isPassed: true }];
    if (exposure === 0) return [];
    const [widest] = this.#servicesOf(ingressClass).toSorted((a, b) => exposureOf(b) - exposureOf(a));
    const check = { name: EXPOSURES[exposure] ?? '', problem: undefined, isPassed: false };
    if (!widest || exposureOf(widest) >= exposure) return [check];
    // A record without the line `classes` is from a release that closed a class only behind private load balancers. That
    // release has served any other class whose hostnames it recorded.
    const isPassed =
      record.passedChecks === undefined &&
      exposureOf(widest) > 0 &&
      this.#ingressesOf(name, cluster).some((one) => isRecorded(one, record.hostnames));
    return [{ ...check, problem: lessPublicProblem(widest, ownService), isPassed }];
  }

  #servicesOf(ingressClass: Adopted): readonly Service[] {
    const { nginxControllers = [] } = this.#settings;
    const { controller: name } = ingressClass.spec;
    // The Services of both controllers for nginx have similar labels.
    const controller =
      name.includes('nginx') || nginxControllers.includes(name) ? 'nginx' : controllerOfClass(name);
    return installedWith(ingressClass, this.#services).filter(
      (one) => controllerOfService(one) === controller,
    );
  }
}

function lessPublicProblem(former: Service, ownService: string): AnnotationProblem {
  const reach = exposureOf(former) === 0 ? 'is private' : `has the type ${former.spec.type}`;
  const message = `of the class's former controller ${reach}, and the gateway's Service ${ownService} is more public: copy its type, load balancer annotations and source ranges, or set kubernetes.ingress.allow_public_address: true`;
  return { annotation: '', service: keyOf(former), type: 'unsupported', message, isGuard: true };
}

function describeClosed(className: string, { service, configMap = '', message }: AnnotationProblem): string {
  const subject = service === undefined ? `ConfigMap ${configMap}` : `Service ${service}`;
  return `IngressClass ${className}: ${subject} ${messageText(message)}`;
}

/** An object that could not be read may fail a check. */
function isCurrent(cluster: ClusterSnapshot): boolean {
  return ['Service', 'ConfigMap'].every((kind) => gapOf(cluster, { kind }) === undefined);
}

function isRecorded({ metadata, spec: { rules = [{}] } }: Ingress, hostnames: string): boolean {
  return rules.some(({ host = '' }) => namesHostname(hostnames, metadata.namespace, host));
}

function follow<T>(
  selected: Map<string, T>,
  before: ReadonlyMap<string, T>,
  after: ReadonlyMap<string, T>,
  isSelected: (object: T) => boolean,
): void {
  for (const key of changedKeys(before, after)) {
    const object = after.get(key);
    if (object && isSelected(object)) selected.set(key, object);
    else selected.delete(key);
  }
}
