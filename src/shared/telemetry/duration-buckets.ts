/** Upper bounds in seconds of the request duration histogram; the last bucket is +Inf. */
export const DURATION_BUCKETS: readonly number[] = [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 20];
