/** What the process is running out of. */
export type Shortage = 'open-files' | 'memory';

/** Returns the resource that is short if a namespace's new requests and L4 connections must be refused. */
export type Throttle = (namespace: string) => Shortage | undefined;
