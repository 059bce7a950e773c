import 'reflect-metadata';

import { tolerateLostOutput } from '../../shared/telemetry/standard-output.js';
import { reportBug, runProgram } from './program.js';

tolerateLostOutput();
// Invariant 10: the process never exits because of an input.
process.on('uncaughtException', reportBug);
process.on('unhandledRejection', reportBug);

process.exitCode = await runProgram(process.argv.slice(2));
