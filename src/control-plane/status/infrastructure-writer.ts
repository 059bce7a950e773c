import type { Observable, Subscription } from 'rxjs';

import type { PlannedService } from '../planning/status-plan.js';
import { backoffMs } from '../../shared/util/async/backoff.js';
import { isStatus } from '../kube/client/kube-api-error.js';
import type { KubeClient } from '../kube/client/kube-client.js';
import type { Leadership, LeadershipTerm } from '../kube/election/leadership.js';
import { objectPath } from '../kube/client/resource-path.js';
import { WorkQueue } from '../kube/queue/work-queue.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { messageOf } from '../../shared/util/errors.js';
import { addressService, infrastructureService, selectionService } from './infrastructure-service.js';

export interface InfrastructureWriterOptions {
  readonly client: Pick<KubeClient, 'patch' | 'delete' | 'recovered$'>;
  readonly leadership$: Observable<Leadership>;
  /** `group/version` by which Gateways are served. */
  readonly gatewayApiVersion: () => string;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The Services that should exist, and those that should be deleted. */
export interface InfrastructurePlan {
  readonly infrastructure: readonly PlannedService[];
  readonly obsoleteServices: readonly string[];
}

/** Without a plan, the Service named by the key is deleted. */
interface InfrastructureWork {
  readonly planned: PlannedService | undefined;
  attempts: number;
}

const FIELD_MANAGER = 'trickster-gateway';
const SERVICES = { group: '', version: 'v1', plural: 'services', namespaced: true };
const RETRY = { initialMs: 500, maxMs: 30_000 };

/**
 * While this process leads, creates the Services of Gateways and deletes those whose Gateway is gone. It
 * follows the newest plan, with one server-side apply for each Service that changed.
 */
export class InfrastructureWriter {
  readonly #options: InfrastructureWriterOptions;
  readonly #queue: WorkQueue<InfrastructureWork>;
  #applied = new Map<string, PlannedService>();
  #plan: InfrastructurePlan = { infrastructure: [], obsoleteServices: [] };
  #term: LeadershipTerm | undefined;
  #subscription: Subscription | undefined;

  constructor(options: InfrastructureWriterOptions) {
    this.#options = options;
    this.#queue = new WorkQueue({
      handle: (key, work) => this.#handle(key, work),
      concurrency: 4,
      clock: options.clock,
      recovered$: options.client.recovered$,
    });
  }

  start(): void {
    const { leadership$, logger } = this.#options;
    this.#subscription = leadership$.subscribe({
      next: (leadership) => {
        this.#term = leadership.leading ? leadership.term : undefined;
        this.#applied = new Map();
        this.#queue.clear();
        this.publish(this.#plan);
      },
      error: (problem: unknown) => {
        logger.error({ problem: String(problem) }, 'infrastructure writer stopped: its input stream failed');
      },
    });
  }

  stop(): void {
    this.#subscription?.unsubscribe();
    this.#queue.stop();
  }

  publish(plan: InfrastructurePlan): void {
    this.#plan = plan;
    if (!this.#term) return;
    for (const planned of plan.infrastructure) {
      const key =
        'backend' in planned
          ? `XBackend ${planned.backend.namespace}/${planned.backend.name}`
          : `${planned.gateway.namespace}/${planned.gateway.name}`;
      if (this.#applied.get(key) !== planned) this.#queue.add(key, { planned, attempts: 0 });
    }
    for (const service of plan.obsoleteServices)
      this.#queue.add(`Service ${service}`, { planned: undefined, attempts: 0 });
  }

  async #handle(key: string, work: InfrastructureWork): Promise<number | undefined> {
    const term = this.#term;
    if (!term?.isCurrent()) return undefined;
    const { planned } = work;
    try {
      if (planned) {
        await this.#apply(planned, term);
        this.#applied.set(key, planned);
      } else await this.#delete(key.slice('Service '.length), term);
      return undefined;
    } catch (error) {
      if (!term.isCurrent()) return undefined;
      this.#options.logger.warn(
        { gateway: key, problem: messageOf(error) },
        'failed to write the infrastructure of a Gateway',
      );
      work.attempts += 1;
      return backoffMs(work.attempts, RETRY, Math.random);
    }
  }

  async #apply(planned: PlannedService, term: LeadershipTerm): Promise<void> {
    const { client, gatewayApiVersion } = this.#options;
    const body = serviceOf(planned, gatewayApiVersion);
    await client.patch(
      objectPath(SERVICES, body.metadata),
      { type: 'apply', body, fieldManager: FIELD_MANAGER, force: true },
      term.signal,
    );
  }

  async #delete(service: string, term: LeadershipTerm): Promise<void> {
    const [namespace = '', name = ''] = service.split('/');
    try {
      await this.#options.client.delete(
        objectPath(SERVICES, { namespace, name }),
        { uid: undefined },
        term.signal,
      );
    } catch (error) {
      if (!isStatus(error, 404)) throw error;
    }
  }
}

function serviceOf(planned: PlannedService, gatewayApiVersion: () => string) {
  if ('backend' in planned) return selectionService(planned);
  return planned.service
    ? addressService(planned, planned.service)
    : infrastructureService(planned, gatewayApiVersion());
}
