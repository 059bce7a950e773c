import type { Ingress } from '../../../apis/ingress/index.js';
import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';
import { readAddresses } from './addresses.js';
import type { ReadingContext } from '../dialect.js';
import { readExternalAuth } from './external-auth.js';
import { exemptPaths } from './exempt-paths.js';
import { readPasswords } from './passwords.js';

type Spec = TricksterTrafficPolicy['spec'];

/** Address lists, authentication, and `satisfy`, which says whether one of them is enough. */
export function readAccess(
  annotations: AnnotationReader,
  ingress: Ingress,
  context: ReadingContext,
): IngressFeatures {
  const satisfy = annotations.oneOf('satisfy', ['all', 'any'], { isGuard: true }) ?? 'all';
  const passwords = readPasswords(annotations, context);
  const external = readExternalAuth(annotations, ingress, context);
  const ipACL = readAddresses(annotations);
  if (!passwords && !external) return ipACL ? { traffic: { ipACL } } : {};
  const exceptPaths = exemptPaths(annotations, 'no-auth-locations', ingress);
  return {
    traffic: {
      ...(ipACL && isRequestedWith(satisfy, ipACL) && { ipACL }),
      authentication: {
        satisfy,
        ...(exceptPaths.length > 0 && { exceptPaths }),
        ...passwords,
        ...(external && { service: external.service }),
      },
    },
    ...external?.features,
  };
}

/** With `satisfy: any`, only an allow list can stand in for credentials. Not being denied is not enough. */
function isRequestedWith(satisfy: 'all' | 'any', { allow }: NonNullable<Spec['ipACL']>): boolean {
  return satisfy === 'all' || allow !== undefined;
}
