/** Placeholders of Helm (`{{ … }}`) and of Flux and envsubst (`${…}`). */
export function isTemplate(text: string): boolean {
  return /\{\{|\$\{\w/.test(text);
}

const CURE = 'render it first with Helm, Kustomize, Flux or envsubst';

export const TEMPLATE = `is a template: ${CURE}`;
export const TEMPLATE_VALUE = `is a template placeholder: ${CURE}`;
