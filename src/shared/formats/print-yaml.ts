import { stringify } from 'yaml';

/**
 * There are no aliases or folded lines, so that people can edit and search the text. Strings such as `NO` are quoted,
 * because kubectl reads YAML 1.1.
 */
export function printYaml(value: unknown): string {
  return stringify(value, { aliasDuplicateObjects: false, lineWidth: 0, compat: 'yaml-1.1' });
}

export function printYamlDocuments(values: readonly unknown[]): string {
  return values.map(printYaml).join('---\n');
}
