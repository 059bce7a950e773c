import { mkdtempSync, rmSync } from 'node:fs';
import { MeasuredGateway } from './gateway.js';
import type { ScaleInput } from './scale-input.js';
import { inParallel } from './in-parallel.js';
import { Measurement } from './measurement.js';
import {
  commonObjects,
  routeObject,
  serviceObject,
  sliceObject,
  trafficObjects,
  untidyObjects,
} from './objects.js';
import { startOrigins } from './origins.js';

/** Starts the product on so many routes and prints what it needs for changes, and without them. */
export async function measureSize(
  name: string,
  open: (directory: string) => Promise<ScaleInput>,
  size: number,
): Promise<void> {
  const directory = mkdtempSync('build/scale-');
  const input = await open(directory);
  const { origins, native, stop } = await startOrigins(input.backendAddress);
  await input.apply([...commonObjects(), ...trafficObjects(native)]);
  await inParallel(size, (route) =>
    input.apply([serviceObject(route), sliceObject(route, origins[0]), routeObject(route, 'first')]),
  );
  if (process.env['UNTIDY'] !== undefined)
    await inParallel(size, (route) => input.apply(untidyObjects(route)));

  const started = performance.now();
  const gateway = await MeasuredGateway.start(input, directory);
  try {
    const seconds = (): string => ((performance.now() - started) / 1000).toFixed(1);
    await gateway.until(size - 1, () => true, 20);
    const served = seconds();
    const isReported = await gateway.untilAccepted(input, size - 1);
    const accepted = isReported ? `, accepted after ${seconds()} s` : '';
    console.log(`${name}, ${String(size)} routes: served after ${served} s${accepted}`);
    await new Measurement({ input, gateway, size, origins, trafficOrigin: native.port }).print();
  } finally {
    await gateway.stop();
    await input.close();
    await stop();
    rmSync(directory, { recursive: true });
  }
}
