import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';

/** The gateway has no ModSecurity. An Ingress is served without it only if it would not have blocked anything. */
export function readFirewall(annotations: AnnotationReader): IngressFeatures {
  annotations.ignore('enable-owasp-core-rules', 'enable-owasp-modsecurity-crs', 'modsecurity-transaction-id');
  const rules = [annotations.setting('modsecurity-snippet'), annotations.own('modsecurity-snippet')].join(
    '\n',
  );
  if (annotations.flag('enable-modsecurity', { isGuard: true }) !== true) return {};
  if (mayBlock(rules))
    annotations.unsupported(
      'enable-modsecurity',
      'needs ModSecurity to block requests, which the gateway does not have: put a firewall in front of the gateway and remove the annotation',
      { isGuard: true },
    );
  else
    annotations.unsupported(
      'enable-modsecurity',
      'has no effect: the gateway has no ModSecurity, so requests are served as in DetectionOnly mode but not inspected',
    );
  return {};
}

/** The configuration that ingress-nginx ships is in DetectionOnly mode. A file of the user's may turn blocking on. */
function mayBlock(rules: string): boolean {
  let isOn = false;
  for (const line of rules.toLowerCase().split('\n')) {
    const [directive = '', value = ''] = line.replace(/["']/g, '').trim().split(/\s+/);
    if (directive.startsWith('#')) continue;
    if (line.includes('ruleengine=on')) return true;
    if (directive === 'secruleengine') isOn = value !== 'detectiononly' && value !== 'off';
    else if (directive === 'include')
      isOn ||= !/^\/etc\/nginx\/(owasp-modsecurity-crs\/|modsecurity\/modsecurity\.conf$)/.test(value);
    else isOn ||= line.includes('secruleengine');
  }
  return isOn;
}
