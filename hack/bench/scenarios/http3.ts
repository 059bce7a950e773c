import { gtlsclient } from '../load/gtlsclient.js';
import { lanes, type Scenario } from '../scenario.js';

function hit(name: string, kilobytes: number, requests: number): Scenario {
  return {
    name,
    title: `HTTP/3 memory-cache hit ${kilobytes} KB, 4 connections of 100 streams`,
    measure: 'cpu',
    traffic: 'http',
    hasHttp3: true,
    lanes: lanes(['trickster', 'caddy'], ({ https }, seconds) =>
      gtlsclient({ port: https, path: `/c/${kilobytes}k`, connections: 4, requests, seconds }),
    ),
  };
}

export const http3: readonly Scenario[] = [hit('h3-hit', 1, 5000), hit('h3-100k', 100, 300)];
