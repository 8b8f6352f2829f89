// Keeps the answers that are not progress yet, such as a prediction or a half-finished quiz, across a reload or a
// change of language. They belong to one browser tab, so a later visit asks again.
import { readSetting, writeSetting } from '../base/settings.ts';

/** The index of the learner's choice, by the ID of its question. */
export type Choices = Record<string, number>;

const keyOf = (name: string): string => `raftlab-choices/${name}`;

/** Returns the choices that were saved under `name`, and skips damaged ones. */
export function loadChoices(name: string): Choices {
  try {
    const saved = Object.entries(JSON.parse(readSetting(keyOf(name), 'sessionStorage') ?? '{}') as Choices);
    return Object.fromEntries(saved.filter(([, choice]) => Number.isInteger(choice)));
  } catch {
    return {};
  }
}

export function saveChoices(name: string, choices: Choices): void {
  writeSetting(keyOf(name), JSON.stringify(choices), 'sessionStorage');
}
