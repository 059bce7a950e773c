/** `T` without `readonly`, for the code that builds or owns a value that others only read. */
export type Writable<T> = { -readonly [K in keyof T]: T[K] };
