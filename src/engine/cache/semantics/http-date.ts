const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const DAY = '(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)';
const LONG_DAY = '(?:Mon|Tues|Wednes|Thurs|Fri|Satur|Sun)day';
const MONTH = `(?<month>${MONTHS.join('|')})`;
const TIME = '(?<hour>\\d\\d):(?<minute>\\d\\d):(?<second>\\d\\d)';

/** RFC 9110 §5.6.7: the preferred format and the two that recipients must accept. Backends use any letter case. */
const FORMS = [
  new RegExp(`^${DAY}, (?<day>\\d\\d) ${MONTH} (?<year>\\d{4}) ${TIME} GMT$`, 'i'),
  new RegExp(`^${LONG_DAY}, (?<day>\\d\\d)-${MONTH}-(?<year>\\d\\d) ${TIME} GMT$`, 'i'),
  new RegExp(`^${DAY} ${MONTH} (?<day>[ \\d]\\d) ${TIME} (?<year>\\d{4})$`, 'i'),
];

/** All responses of one second have the same `Date`, so the last result is kept. */
let lastText = '';
let lastTime: number | undefined;

/**
 * Returns ms since the Unix epoch, or undefined for an invalid date. `nowMs` determines the century of a two-digit
 * year.
 */
export function parseHttpDate(text: string, nowMs: number): number | undefined {
  if (text === lastText) return lastTime;
  for (const form of FORMS) {
    const parts = form.exec(text)?.groups;
    if (!parts) continue;
    const time = toTime(parts, nowMs);
    if (parts['year']?.length === 4) [lastText, lastTime] = [text, time];
    return time;
  }
  return undefined;
}

function toTime(parts: Readonly<Record<string, string>>, nowMs: number): number | undefined {
  const number = (name: string): number => Number(parts[name]);
  if (number('hour') > 23 || number('minute') > 59 || number('second') > 60) return undefined;
  const month = MONTHS.findIndex((each) => each.toLowerCase() === parts['month']?.toLowerCase());
  const year = fullYear(parts['year'] ?? '', nowMs);
  const time = Date.UTC(year, month, number('day'), number('hour'), number('minute'), number('second'));
  return new Date(Date.UTC(year, month, number('day'))).getUTCDate() === number('day') ? time : undefined;
}

/** RFC 9110 §5.6.7: a two-digit year that would be more than 50 years in the future belongs to the previous century. */
function fullYear(digits: string, nowMs: number): number {
  const year = Number(digits);
  if (digits.length === 4) return year;
  const thisYear = new Date(nowMs).getUTCFullYear();
  const inThisCentury = thisYear - (thisYear % 100) + year;
  return inThisCentury > thisYear + 50 ? inThisCentury - 100 : inThisCentury;
}
