import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** The module needs the development kit, which Debian installs with it. */
export const MODSECURITY_MODULES =
  'load_module /usr/lib/nginx/modules/ndk_http_module.so; load_module /usr/lib/nginx/modules/ngx_http_modsecurity_module.so;';

/** Returns nginx directives that block with Debian's recommended settings and Core Rule Set. Responses are not inspected. */
export function modSecurityDirectives(directory: string, paranoiaLevel = 1): string {
  const file = path.join(directory, `modsecurity-${paranoiaLevel}.conf`);
  // Debian's file would open an audit log in /var/log, and report to the status engine.
  const recommended = readFileSync('/etc/nginx/modsecurity.conf', 'utf8').replace(
    /^Sec(?:RuleEngine|Audit|StatusEngine|ResponseBody|UnicodeMapFile).*$/gm,
    '',
  );
  writeFileSync(
    file,
    `SecRuleEngine On
${recommended}
Include /etc/modsecurity/crs/crs-setup.conf
SecAction "id:1,phase:1,pass,nolog,setvar:tx.paranoia_level=${paranoiaLevel}"
Include /usr/share/modsecurity-crs/rules/REQUEST-*.conf
`,
  );
  return `modsecurity on; modsecurity_rules_file ${file};`;
}
