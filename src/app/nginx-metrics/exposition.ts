/**
 * Writes the Prometheus text format. prom-client builds a whole scrape in memory, and these metrics can be too large for
 * that.
 */

const PREFIX = 'nginx_ingress_controller_';

export function headerOf(name: string, type: string, help: string): string {
  return `# HELP ${PREFIX}${name} ${help}\n# TYPE ${PREFIX}${name} ${type}\n`;
}

export function labelsOf(labels: Readonly<Record<string, string | number>>): string {
  const escaped = (value: string): string => value.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n');
  return Object.entries(labels)
    .map(([name, value]) => `${name}="${escaped(String(value))}"`)
    .join();
}

export function lineOf(name: string, labels: string, value: number): string {
  return `${PREFIX}${name}{${labels}} ${value}\n`;
}
