/** What the replicas responded to one query. At least one has responded. */
export type Responses<T> = readonly [Response<T>, ...Response<T>[]];

interface Response<T> {
  readonly name: string;
  readonly value: T;
}

export interface Failure {
  readonly name: string;
  readonly error: string;
  /** Set if the replica responded with this error status. */
  readonly status?: number;
}

export type Results<T> = readonly (Response<T> | Failure)[];
