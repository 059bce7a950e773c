import type { AnnotationReader } from '../annotation-reader.js';

/** The status that the ConfigMap sets for requests over a limit. */
export function refusalStatusOf(annotations: AnnotationReader, setting: string, usual: number): number {
  const text = annotations.setting(setting);
  if (text === undefined || /^[45][0-9]{2}$/.test(text)) return Number(text ?? usual);
  annotations.refuseDefault(setting, `must be a status from 400 to 599, not "${text}", so ${usual} is used`);
  return usual;
}
