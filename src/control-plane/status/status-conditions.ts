import type { Condition } from '../apis/meta.js';
import { condition, reporting } from '../graph/conditions/condition.js';

/** Conditions that only the status layer can determine, because they depend on the result from the engine. */
export const servingConditions = {
  portUnavailable: (socket: string, problem: string): Condition =>
    reporting('Programmed', 'False', 'PortUnavailable', `${socket} cannot be opened: ${problem}`),
  addressNotUsable: (socket: string, problem: string): Condition =>
    reporting('Programmed', 'False', 'AddressNotUsable', `${socket} cannot be opened: ${problem}`),
  invalid: (socket: string, problem: string): Condition =>
    reporting('Programmed', 'False', 'Invalid', `${socket} cannot be served: ${problem}`),
  pending: (socket: string): Condition =>
    reporting('Programmed', 'False', 'Pending', `${socket} is not being served yet`),
  noListenerServes: (): Condition =>
    condition('Programmed', 'False', 'Invalid', 'No listener could be opened; see the listener conditions'),
  rejected: (problem: string): Condition =>
    reporting(
      'Programmed',
      'False',
      'Pending',
      `The data plane rejected the configuration and is serving the previous one: ${problem}`,
    ),
  rulesNotLoaded: (): Condition =>
    condition(
      'Effective',
      'False',
      'RulesNotLoaded',
      'The rules of the firewall have an error, so requests get 500, or with failOpen may pass uninspected; see the Accepted condition',
    ),
  nothingStored: (refusal: string): Condition =>
    reporting(
      'Effective',
      'False',
      'NothingStored',
      `No response has been cacheable so far; the most frequent reason is ${refusal}`,
    ),
} as const;
