/** The settings of one group of fields, or why one of its references cannot be resolved. */
export type SettingsReading<T> = { readonly settings: T } | { readonly unresolved: string };
