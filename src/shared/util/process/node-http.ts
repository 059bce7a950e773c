/** An `import` of `node:http` reads all its exports, and `WebSocket` loads an HTTP client of several MB into the thread. */
export const { createServer, STATUS_CODES } = process.getBuiltinModule('node:http');
