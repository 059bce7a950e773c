import { Type } from '@sinclair/typebox';

import { namespaced, type Described } from '../schema.js';
import { balancingMethod, requestKey } from './balancing.js';
import { choice, flag, headerOperations, name, names, tricksterDuration } from './cache-policy-parts.js';
import { cachingGroups } from './caching-groups.js';
import { groupsOf, policyTargetRefs } from './policy-targets.js';

const TARGETS = ['Gateway', 'HTTPRoute', 'Service', 'Ingress'] as const;
export const CACHE_POLICY_TARGETS = groupsOf(TARGETS);

/** What a policy sets, without what it governs. */
export const cachePolicySettings = {
  handler: choice(['proxy', 'proxycache'], 'proxycache stores responses, proxy does not.'),
  provider: choice(
    ['prometheus', 'influxdb', 'clickhouse', 'graphite'],
    'What the backend speaks: its range queries are answered from stored series.',
  ),
  cacheName: name('A cache of the configuration file; alone it makes the handler proxycache.'),
  negativeCacheName: name('A negative cache of the configuration file.'),
  maxTTL: tricksterDuration('The same as freshness.maxTTL.'),
  ...cachingGroups,
  timeSeries: Type.Optional(
    Type.Object(
      {
        volatileWindow: tricksterDuration(
          'How long the newest points may still change, because scrapes arrive late; they are fetched each time. 90s when omitted.',
        ),
        ttl: tricksterDuration('How long stored points are used; 6h when omitted.'),
        retention: tricksterDuration('Points that are older are not stored; all are when omitted.'),
        servePartial: flag(
          'With the backend down: answers with what is stored of a window, and a warning, instead of an error.',
        ),
        maxQueryRange: tricksterDuration(
          'Range queries over a longer time are refused with 400; 0s, or omitted: none.',
        ),
        maxPoints: Type.Optional(
          Type.Integer({
            minimum: 0,
            description: 'Range queries with more steps are refused with 400; 0, or omitted: none.',
          }),
        ),
      },
      { description: 'How range queries of a provider are stored.' },
    ),
  ),
  timeout: tricksterDuration(
    'How long a backend may take to begin its answer; 0s is no limit. Timeouts of a route win.',
  ),
  collapsedForwarding: choice(['basic', 'progressive'], 'The same as collapse.mode.'),
  cacheKeyParams: names('The same as key.query with mode Include; empty: None; "*": All.'),
  cacheKeyHeaders: names('The same as key.headers.'),
  requestHeaders: headerOperations(
    'Changes of the request that an upstream gets. Name sets, +Name appends, -Name removes.',
  ),
  responseHeaders: headerOperations('Changes of the response, before it is decided whether it is stored.'),
  cors: Type.Optional(
    Type.Object(
      {
        mode: choice(
          ['preserve', 'merge', 'replace', 'disable'],
          "What becomes of the backend's own Access-Control headers: they stay, stay below those of headers, give way to them, or go. merge when omitted.",
        ),
        headers: headerOperations('Access-Control headers. Name sets, +Name appends, -Name removes.'),
      },
      {
        description: 'Headers that tell browsers what pages of other origins may read.',
        'x-kubernetes-validations': [
          {
            rule: "!has(self.headers) || !has(self.mode) || self.mode in ['merge', 'replace']",
            message: 'headers must only be given for mode merge and replace',
          },
          {
            rule: "!has(self.headers) || self.headers.all(k, k.matches('^[+-]?(?i:access-control-)'))",
            message: 'headers must be Access-Control headers: others belong to responseHeaders',
          },
        ],
      },
    ),
  ),
  healthMode: choice(
    ['probe', 'provider'],
    'Whether endpoints are probed or believed to be as their slices say.',
  ),
  loadBalancing: balancingMethod(),
  loadBalancingKey: requestKey(
    'What hrw hashes: client_ip, host, uri, header:NAME, cookie:NAME or query:NAME.',
  ),
  sticky: choice(['cookie', 'header', 'table', 'none'], 'How a client is kept on one endpoint.'),
  stickyKey: name('Name of the cookie or header, or what the table is keyed by.'),
  stickyTTL: tricksterDuration('Longest life of a session, at least 1s.'),
  stickyIdle: tricksterDuration('Longest pause within a session, at least 1s.'),
  stepAlignment: choice(
    ['truncate', 'drop', 'partial', 'partial_start', 'partial_end', 'off'],
    'What becomes of range queries that begin or end within a step: truncate answers from the step before to the last whole one, drop whole steps only, partial_start and partial_end keep the part at that end (of InfluxDB and ClickHouse), partial and off the whole window. off when omitted.',
  ),
  resultHeader: choice(['Expose', 'Hide'], 'Whether clients see X-Trickster-Result; exposed when omitted.'),
  explain: flag('Whether X-Trickster-Result also says why, from which cache and under which key.'),
};

/** Fields of before there were groups, each with the field of a group that is the same setting. */
export const SAME_SETTINGS = [
  ['maxTTL', 'freshness', 'maxTTL'],
  ['collapsedForwarding', 'collapse', 'mode'],
  ['cacheKeyParams', 'key', 'query'],
  ['cacheKeyHeaders', 'key', 'headers'],
] as const;

/** Caching and forwarding of Gateways, HTTPRoutes, Services and what is beneath them. */
export const TricksterCachePolicySchema = namespaced('TricksterCachePolicy', 'trickstercache.org/v1alpha1', {
  spec: Type.Object(
    {
      targetRefs: policyTargetRefs(TARGETS),
      ...cachePolicySettings,
    },
    {
      description:
        'What is governed, and how. A field that is omitted is inherited from a less specific target.',
      'x-kubernetes-validations': SAME_SETTINGS.map(([field, group, inGroup]) => ({
        rule: `!has(self.${field}) || !has(self.${group}) || !has(self.${group}.${inGroup})`,
        message: `${field} and ${group}.${inGroup} are one setting: give one of them`,
      })),
    },
  ),
});
export type TricksterCachePolicy = Described<typeof TricksterCachePolicySchema>;
