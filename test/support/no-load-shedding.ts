/** Engine options for tests that expect every response, however slow the machine is. Clients still wait in the queue. */
export const NO_LOAD_SHEDDING = { max_queue_delay: '1h' } as const;
