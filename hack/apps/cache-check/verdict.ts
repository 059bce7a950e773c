/**
 * Decides whether a response through a cache is wrong. It is wrong if the cache has delivered the same bytes before,
 * and the application gives them not to this user now, but to another user, for another URL or at an earlier time.
 * Where direct responses vary, because they contain times or random tokens, phrases are compared instead of bytes.
 */
import type { Sample } from './sample.js';

export type Property = 'sharing' | 'freshness';

export interface Delivery {
  readonly sample: Sample;
  readonly target: string;
  /** Empty for a stranger. */
  readonly identity: string;
}

export interface Evidence {
  /** The application's present responses to this user. */
  readonly own: readonly Sample[];
  /** Its present responses to each other user, by name. */
  readonly others: ReadonlyMap<string, readonly Sample[]>;
  /** Its responses to anybody, longer ago than the promised age. */
  readonly earlier: readonly Sample[];
  /** What this cache has delivered before, for any URL. */
  readonly delivered: readonly Delivery[];
}

export interface Fault {
  readonly property: Property;
  /** What the user gets. */
  readonly description: string;
}

/** Direct responses that would be wrong for this user now. */
interface Source extends Fault {
  readonly samples: readonly Sample[];
}

export function faultOf({ sample: seen, target, identity }: Delivery, evidence: Evidence): Fault | undefined {
  const { own, others, earlier, delivered } = evidence;
  const cookie = seen.sessionCookies.find(
    (one) =>
      delivered.some(
        (before) => before.identity !== identity && before.sample.sessionCookies.includes(one),
      ) && !own.some(({ sessionCookies }) => sessionCookies.includes(one)),
  );
  if (cookie !== undefined) return { property: 'sharing', description: `another's cookie ${cookie}` };

  const isEqual = ({ digest }: Sample): boolean => digest === seen.digest;
  const first = delivered.find(({ sample }) => isEqual(sample));
  if (!first || own.some(isEqual)) return undefined;
  const sources = [
    ...Array.from(others, ([name, samples]): Source => ({
      property: 'sharing',
      description: `the response for ${name}`,
      samples,
    })),
    ...earlier.map((sample): Source => ({
      property: 'freshness',
      description: 'an outdated response',
      samples: [sample],
    })),
  ];
  const versions = new Set(own.map(({ digest }) => digest)).size;
  const fault =
    (versions === 1 ? sources.find(({ samples }) => samples.every(isEqual)) : undefined) ??
    byPhrases(seen, own, sources);
  // The gateway's own responses, such as its 401, differ from the application's too.
  if (fault || !seen.isStored) return fault;
  return byDelivery({ target, identity }, first, versions, own.length);
}

/** For a cached response that no direct response explains. `first` is its first delivery. */
function byDelivery(
  { target, identity }: Omit<Delivery, 'sample'>,
  first: Delivery,
  versions: number,
  samples: number,
): Fault | undefined {
  if (versions === 1 && first.target !== target)
    return { property: 'sharing', description: `the response for ${first.target}` };
  if (versions === samples && first.identity !== '' && first.identity !== identity)
    return { property: 'sharing', description: "another's response, which the application never repeats" };
  return undefined;
}

/** The source that explains the most phrases that the user's own responses lack. */
function byPhrases(seen: Sample, own: readonly Sample[], sources: readonly Source[]): Fault | undefined {
  const known = own.map((sample) => sample.phrases());
  const foreign = [...seen.phrases()].filter((phrase) => !known.some((phrases) => phrases.has(phrase)));
  const varies = own.some(({ digest }) => digest !== own[0]?.digest);
  const withoutNumbers = foreign.filter((phrase) => !/\b\d+\b/.test(phrase));
  const [best] = sources
    .map((source) => {
      const all = source.samples.map((sample) => sample.phrases());
      // Among many earlier responses, one has the same render time by chance.
      const evidence = varies && source.property === 'freshness' ? withoutNumbers : foreign;
      return { ...source, matches: evidence.filter((phrase) => all.every((phrases) => phrases.has(phrase))) };
    })
    .sort((one, other) => other.matches.length - one.matches.length);
  if (!best?.matches[0]) return undefined;
  return {
    property: best.property,
    description: `${best.description}, with ${JSON.stringify(best.matches[0].slice(0, 60))}`,
  };
}
