import { messageOf } from '../../shared/util/errors.js';

type Module = Readonly<Record<string, unknown>>;
type AnyFunction = (...values: readonly unknown[]) => unknown;

/** Returns a native module of Node. It takes `process.binding` as a parameter, so that its absence can be tested. */
export function binding(get: unknown, name: string): Module {
  if (typeof get !== 'function') throw new Error('process.binding is gone');
  try {
    const module: unknown = Reflect.apply(get, process, [name]);
    if (isRecord(module)) return module;
  } catch (error) {
    throw new Error(`process.binding('${name}'): ${messageOf(error)}`, { cause: error });
  }
  throw new Error(`process.binding('${name}') gives no object`);
}

function isRecord(value: unknown): value is Module {
  return typeof value === 'object' && value !== null;
}

export function recordOf(module: Module, name: string): Module {
  const value = module[name];
  if (!isRecord(value)) throw new Error(`${name} is missing`);
  return value;
}

export function functionOf(module: Module, name: string): AnyFunction {
  const value = module[name];
  if (!isFunction(value)) throw new Error(`${name} is missing`);
  return value;
}

function isFunction(value: unknown): value is AnyFunction {
  return typeof value === 'function';
}

export function numberOf(module: Module, name: string): number {
  const value = module[name];
  if (typeof value !== 'number') throw new Error(`${name} is missing`);
  return value;
}

export function requireMethods(constructor: AnyFunction, names: readonly string[]): void {
  const prototype: unknown = constructor.prototype;
  const missing = names.filter((name) => !isRecord(prototype) || !isFunction(prototype[name]));
  if (missing.length > 0) throw new Error(`${constructor.name} lacks ${missing.join(', ')}`);
}
