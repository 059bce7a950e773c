/**
 * The functions, and keywords that may precede a bracket, whose value for a group depends only on the rows of that
 * group, and not on the time, other rows, dictionaries or randomness.
 */
const KNOWN = new Set(
  `abs and any anyheavy anylast argmax argmin as assumenotnull avg avgif avgweighted between case ceil coalesce concat corr
  count countif covarpop covarsamp else endswith exp floor greatest if ifnull in intdiv isfinite isinfinite isnan isnotnull
  isnull least length like ln log log10 log2 lower match max maxif median medianexact min minif modulo multiif not notempty
  nullif empty or position pow quantile quantileexact quantiles quantiletdigest quantiletiming round skewpop sqrt startswith
  stddevpop stddevsamp substring sum sumif then tofloat32 tofloat64 toint16 toint32 toint64 toint8 tostring touint16 touint32
  touint64 touint8 trunc uniq uniqcombined uniqexact uniqhll12 upper varpop varsamp when
  todate todatetime todatetime64 todayofweek tohour tominute tosecond tounixtimestamp fromunixtimestamp64milli interval
  tostartofminute tostartoffiveminute tostartoffiveminutes tostartoftenminutes tostartoffifteenminutes tostartofhour
  tostartofinterval tointervalsecond tointervalminute tointervalhour`
    .trim()
    .split(/\s+/),
);

/** Keywords that yield a value without brackets, or begin a clause that only a complete query has. */
const FORBIDDEN =
  /^(?:current_\w*|localtime\w*|now|today|yesterday|select|join|over|with|global|offset|any_value)$/;

export function isKnownFunction(name: string): boolean {
  return KNOWN.has(name.toLowerCase());
}

export function isForbiddenWord(name: string): boolean {
  return FORBIDDEN.test(name.toLowerCase());
}
