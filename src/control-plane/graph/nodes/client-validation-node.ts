/** How the clients of a listener must identify themselves (GEP-91). */
export interface ClientValidationNode {
  readonly mode: 'require' | 'insecure-fallback';
  /** PEM. */
  readonly caBundle: string;
}
