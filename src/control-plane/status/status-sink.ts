import type { StatusPlan } from '../planning/status-plan.js';

/**
 * Receives the planned statuses. A plan is state: it replaces the previous one, which may never be processed.
 */
export interface StatusSink {
  publish(plan: StatusPlan): void;
}
