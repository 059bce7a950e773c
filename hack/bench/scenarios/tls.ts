import { wrk } from '../load/wrk.js';
import { lanes, type Scenario } from '../scenario.js';

export const tlsKeepAlive: Scenario = {
  name: 'tls-1k',
  title: 'TLS 1 KB keep-alive, 64 connections',
  measure: 'cpu',
  traffic: 'http',
  lanes: lanes(['trickster', 'nginx', 'haproxy', 'envoy'], ({ https }, seconds) =>
    wrk({ url: `https://127.0.0.1:${https}/1k`, connections: 64, seconds }),
  ),
};

export const backendTls: Scenario = {
  name: 'backend-tls',
  title: '1 KB from a backend over verified TLS with keep-alive, 64 plaintext clients',
  measure: 'cpu',
  traffic: 'backend-tls',
  lanes: lanes(['trickster', 'nginx'], ({ http }, seconds) =>
    wrk({ url: `http://127.0.0.1:${http}/1k`, connections: 64, seconds }),
  ),
};
