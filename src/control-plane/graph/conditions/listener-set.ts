import { aboutField } from '../../../shared/causes/problem-message.js';
import type { Condition } from '../../apis/meta.js';
import { condition, reporting } from './condition.js';

/** One constructor per outcome of a ListenerSet (GEP-1713). */
export const listenerSetConditions = {
  accepted: (): Condition => condition('Accepted', 'True', 'Accepted', 'The ListenerSet is accepted'),
  someListenersInvalid: (listeners: readonly string[]): Condition =>
    condition(
      'Accepted',
      'True',
      'ListenersNotValid',
      `Listeners ${listeners.join(', ')} are invalid, and the others are served; see the listener conditions`,
    ),
  noListenerValid: (): Condition =>
    condition(
      'Accepted',
      'False',
      'ListenersNotValid',
      'The ListenerSet has no valid listener; see the listener conditions',
    ),
  notAllowed: (gateway: string): Condition =>
    reporting(
      'Accepted',
      'False',
      'NotAllowed',
      aboutField(
        'spec.allowedListeners',
        `of Gateway ${gateway} does not allow ListenerSets from this namespace`,
      ),
    ),
  parentNotAccepted: (gateway: string): Condition =>
    reporting('Accepted', 'False', 'ParentNotAccepted', `Gateway ${gateway} is not accepted`),

  programmed: (): Condition => condition('Programmed', 'True', 'Programmed', 'The ListenerSet is programmed'),
  notProgrammedAsNotAllowed: (): Condition =>
    condition(
      'Programmed',
      'False',
      'NotAllowed',
      'The ListenerSet is not served because the Gateway does not allow it',
    ),
  notProgrammedAsParent: (gateway: string): Condition =>
    reporting('Programmed', 'False', 'ParentNotProgrammed', `Gateway ${gateway} is not programmed`),
  notProgrammedAsListeners: (): Condition =>
    condition(
      'Programmed',
      'False',
      'ListenersNotValid',
      'The ListenerSet has no valid listener; see the listener conditions',
    ),
} as const;
