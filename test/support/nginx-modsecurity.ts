import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** The module needs the development kit, which Debian installs with it. */
export const MODSECURITY_MODULES =
  'load_module /usr/lib/nginx/modules/ndk_http_module.so; load_module /usr/lib/nginx/modules/ngx_http_modsecurity_module.so;';

const SETUP = 'Include /etc/modsecurity/crs/crs-setup.conf';
/** The gateway inspects no responses, so nginx gets no rules for them either. */
const RULES = 'Include /usr/share/modsecurity-crs/rules/REQUEST-*.conf';

function write(directory: string, name: string, ...lines: readonly string[]): string {
  const file = path.join(directory, name);
  writeFileSync(file, `${lines.join('\n')}\n`);
  return file;
}

/** Debian's file would open an audit log in /var/log, and report to the status engine. */
function recommendedFile(directory: string): string {
  const text = readFileSync('/etc/nginx/modsecurity.conf', 'utf8');
  const unwanted = /^Sec(?:Audit|StatusEngine|ResponseBody|UnicodeMapFile).*$/gm;
  return write(directory, 'recommended.conf', text.replace(unwanted, ''));
}

/** Returns nginx directives that block with Debian's recommended settings and Core Rule Set. */
export function modSecurityDirectives(directory: string, paranoiaLevel = 1): string {
  const file = write(
    directory,
    `modsecurity-${paranoiaLevel}.conf`,
    `Include ${recommendedFile(directory)}`,
    'SecRuleEngine On',
    SETUP,
    `SecAction "id:1,phase:1,pass,nolog,setvar:tx.paranoia_level=${paranoiaLevel}"`,
    RULES,
  );
  return `modsecurity on; modsecurity_rules_file ${file};`;
}

/** Returns what ingress-nginx writes for an Ingress with `enable-modsecurity`, `enable-owasp-core-rules` and a snippet. */
export function ingressDirectives(directory: string, snippet: string): string {
  const rules = snippet.replace('/etc/nginx/modsecurity/modsecurity.conf', recommendedFile(directory));
  const core = write(directory, 'core.conf', SETUP, RULES);
  return `modsecurity on; modsecurity_rules '\n${rules}\n'; modsecurity_rules_file ${core};`;
}
