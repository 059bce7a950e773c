export { integerWithin, type Reader } from '../formats/options/readers.js';
