/** The settings of one group of fields, or why a reference of it leads to nothing. */
export type SettingsReading<T> = { readonly settings: T } | { readonly unresolved: string };
