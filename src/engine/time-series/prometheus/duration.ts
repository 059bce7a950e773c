/** In the order of the groups below. */
const UNIT_MS = [365 * 86_400_000, 7 * 86_400_000, 86_400_000, 3_600_000, 60_000, 1000, 1];
const DURATION =
  /^(?:(\d{1,15})y)?(?:(\d{1,15})w)?(?:(\d{1,15})d)?(?:(\d{1,15})h)?(?:(\d{1,15})m)?(?:(\d{1,15})s)?(?:(\d{1,15})ms)?$/;

/** A duration as Prometheus reads it (`1h30m`, units in this order), in ms. */
export function prometheusDuration(text: string): number | undefined {
  const parts = text === '' ? undefined : DURATION.exec(text)?.slice(1);
  return parts?.reduce((total, count, index) => total + Number(count || 0) * (UNIT_MS[index] ?? 0), 0);
}
