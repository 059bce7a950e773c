export interface KeyProblem {
  readonly key: string;
  readonly problem: string;
}
