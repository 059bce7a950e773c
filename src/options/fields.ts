export type { FieldFacts, NameFacts } from '../formats/options/fields.js';
