/**
 * Probes the URL in `workerData`, apart from the thread that the simulated API server keeps busy. On a message, it stops
 * and reports the longest delay in ms: `Infinity` if a probe has failed.
 */
import { get } from 'node:http';
import { parentPort, workerData } from 'node:worker_threads';

const INTERVAL_MS = 500;

function probe(): Promise<number> {
  const sent = performance.now();
  return new Promise((resolve) => {
    get(String(workerData), { agent: false }, (response) => {
      resolve(response.resume().statusCode === 200 ? performance.now() - sent : Infinity);
    }).on('error', () => {
      resolve(Infinity);
    });
  });
}

const probes = [probe()];
const timer = setInterval(() => probes.push(probe()), INTERVAL_MS);
parentPort?.once('message', () => {
  clearInterval(timer);
  void Promise.all(probes).then((delays) => parentPort?.postMessage(Math.max(...delays)));
});
