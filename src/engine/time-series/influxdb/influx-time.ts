/** The time format of a response: the unit given by the request's `epoch`, or else dates. */
export interface TimeText {
  /** The resolution in ms. Times that are not a multiple of it would be rounded. */
  readonly unitMs: number;
  read(text: string): number | undefined;
  write(ms: number): string;
}

/** Whole numbers of a unit that is longer than a ms. */
const longer = (unitMs: number): TimeText => ({
  unitMs,
  read: (text) => (/^-?\d+$/.test(text) ? Number(text) * unitMs : undefined),
  write: (ms) => String(ms / unitMs),
});

/** Whole numbers of a unit that is shorter than a ms. They have more digits than a JavaScript number can hold. */
const shorter = (zeros: string): TimeText => ({
  unitMs: 1,
  read: (text) =>
    /^\d+$/.test(text) && text.endsWith(zeros) ? Number(text.slice(0, -zeros.length)) : undefined,
  write: (ms) => `${String(ms)}${zeros}`,
});

export const DATES: TimeText = {
  unitMs: 1,
  read: (text) => {
    const ms = /^"[-\d]+T[:.\d]+Z"$/.test(text) ? Date.parse(text.slice(1, -1)) : NaN;
    return Number.isNaN(ms) ? undefined : ms;
  },
  // Without zeros at the end of the fraction.
  write: (ms) => `"${new Date(ms).toISOString().replace(/\.?0{0,3}Z$/, 'Z')}"`,
};

const BY_EPOCH: ReadonlyMap<string, TimeText> = new Map([
  ['', DATES],
  ['ns', shorter('000000')],
  ['u', shorter('000')],
  ['ms', longer(1)],
  ['s', longer(1000)],
  ['m', longer(60_000)],
  ['h', longer(3_600_000)],
]);

export function timeTextOf(epoch: string): TimeText | undefined {
  return BY_EPOCH.get(epoch);
}
