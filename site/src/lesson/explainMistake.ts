// Tells the learner what has gone wrong in a try.
import type { Lang } from '../base/lang.ts';
import { actionText, benchMessages } from '../playground/messages.ts';
import type { Task } from './scenarios.ts';
import type { Setback } from './goals.ts';
import { lessonMessages } from './messages.ts';

/** Returns a few sentences about a setback at a step. */
export function explain(setback: Setback, step: Task['goal']['steps'][number], lang: Lang): string {
  const m = lessonMessages(lang);
  const named = (line: string): string => actionText(benchMessages(lang), line);
  const join = (...sentences: (string | undefined)[]): string =>
    sentences.filter(Boolean).join(lang === 'zh' ? '' : ' ');
  const item = step.say[lang];
  const advice = step.advice?.[lang];
  const earlier = setback.stray && m.earlierStray(named(setback.stray));

  switch (setback.kind) {
    case 'stray':
      return m.stray(named(setback.line), item);
    case 'forbidden':
      return m.forbidden(named(setback.line));
    case 'partialCut':
      return join(m.partialCut, advice, m.linksInMenu);
    case 'otherCut':
      return join(m.otherCut(item), advice, m.linksInMenu);
    case 'late':
      return join(m.late(item), advice ?? earlier);
    case 'spoiled':
      return join(m.spoiled(item), advice ?? earlier);
    case 'miss':
      return join(step.miss!.say[lang], earlier);
    case 'result':
      return join(m.otherResult(setback.got, step.result!), advice ?? earlier);
  }
}
