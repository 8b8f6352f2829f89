// Builds and reads JSON text whose type is known. The page keeps a run's outcome as text, because a seed can exceed
// JavaScript's safe integers. Parsing the outcome and encoding it again would then change the seed.
import type { Json } from '../base/go.d.ts';

export const toJson = <T>(value: T): Json<T> => JSON.stringify(value) as Json<T>;

export const fromJson = <T>(text: Json<T>): T => JSON.parse(text);

/** Joins values into an array without parsing them. */
export const jsonArray = <T>(elements: Json<T>[]): Json<T[]> => `[${elements.join()}]` as Json<T[]>;

/** Joins values into an object without parsing them. */
export function jsonObject<T>(fields: { [K in keyof T]: Json<T[K]> }): Json<T> {
  const entries = Object.entries(fields).map(([key, value]) => `${JSON.stringify(key)}:${value}`);
  return `{${entries.join()}}` as Json<T>;
}
