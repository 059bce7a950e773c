/** The gateway reports an unhandled rejection as a bug, but mocha would ignore it. */
process.on('unhandledRejection', (reason) => {
  throw reason;
});
