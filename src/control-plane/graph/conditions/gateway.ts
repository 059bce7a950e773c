import {
  aboutField,
  detailed,
  joinMessages,
  type Message,
  prefixed,
} from '../../../shared/causes/problem-message.js';
import type { Condition } from '../../apis/meta.js';
import { condition, reporter, reporting } from './condition.js';

/** One constructor per outcome of a Gateway. */
export const gatewayConditions = {
  accepted: (): Condition => condition('Accepted', 'True', 'Accepted', 'The Gateway is accepted'),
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
      'The Gateway has no valid listener; see the listener conditions',
    ),
  invalidParameters: reporter('Accepted', 'False', 'InvalidParameters'),
  unsupportedAddress: (type: string): Condition =>
    reporting(
      'Accepted',
      'False',
      'UnsupportedAddress',
      detailed(`Address type ${type} in spec.addresses is not supported; use IPAddress or Hostname`, {
        field: 'spec.addresses',
      }),
    ),

  programmed: (): Condition => condition('Programmed', 'True', 'Programmed', 'The Gateway is programmed'),
  addressNotUsable: reporter('Programmed', 'False', 'AddressNotUsable'),
  addressNotAssigned: reporter('Programmed', 'False', 'AddressNotAssigned'),
  noListenerServed: (problems: readonly Message[]): Condition =>
    condition(
      'Programmed',
      'False',
      'ListenersNotValid',
      prefixed('No listener of the Gateway is programmed', joinMessages(problems)),
    ),
  notProgrammed: (): Condition =>
    condition('Programmed', 'False', 'Invalid', 'The Gateway is not served; see its Accepted condition'),

  addressesAssigned: (): Condition =>
    condition('AddressesAssigned', 'True', 'AddressesAssigned', 'The Gateway has its addresses'),
  addressesPartiallyAssigned: reporter('AddressesAssigned', 'False', 'PartiallyAssigned'),
  addressesNotAssigned: reporter('AddressesAssigned', 'False', 'NotAssigned'),

  resolvedRefs: (): Condition =>
    condition('ResolvedRefs', 'True', 'ResolvedRefs', 'All references of the Gateway are resolved'),
  listenersNotResolved: (listeners: readonly string[]): Condition =>
    condition(
      'ResolvedRefs',
      'False',
      'ListenersNotResolved',
      `Listeners ${listeners.join(', ')} have unresolved references; see the listener conditions`,
    ),
  invalidClientCertificateRef: reporter('ResolvedRefs', 'False', 'InvalidClientCertificateRef'),
  clientCertificateNotPermitted: reporter('ResolvedRefs', 'False', 'RefNotPermitted'),

  sharedAddress: (ports: readonly string[], others: string): Condition =>
    reporting(
      'SharedAddress',
      'True',
      'SharedAddress',
      `The Gateway shares its address and port ${ports.join(', ')} with ${others}, so every client that reaches one can reach the routes of the other. To separate them, use a GatewayClass with addressing: service`,
    ),
  defaultGateway: (): Condition =>
    condition('DefaultGateway', 'True', 'DefaultGateway', 'The Gateway has default scope All'),
  insecureFrontendValidation: (): Condition =>
    reporting(
      'InsecureFrontendValidationMode',
      'True',
      'ConfigurationChanged',
      aboutField(
        'spec.tls.frontend',
        'uses AllowInsecureFallback: clients without a valid certificate are accepted',
      ),
    ),
} as const;
