/** What the process is running out of. */
export type Shortage = 'open-files' | 'memory';

/** Returns the reason if the new requests and relays of a namespace are refused. */
export type Throttle = (namespace: string) => Shortage | undefined;
