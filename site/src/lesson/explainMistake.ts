// Tells the learner what has gone wrong in a try.
import type { Lang } from '../base/lang.ts';
import { actionText, playgroundMessages } from '../playground/messages.ts';
import type { Mistake } from './goals.ts';
import { lessonMessages } from './messages.ts';
import type { Task } from './scenarios.ts';

/** Returns a few sentences about a setback at a step. */
export function explainMistake(mistake: Mistake, step: Task['goal']['steps'][number], lang: Lang): string {
  const m = lessonMessages(lang);
  const named = (line: string): string => actionText(playgroundMessages(lang), line);
  const join = (...sentences: (string | undefined)[]): string =>
    sentences.filter(Boolean).join(lang === 'zh' ? '' : ' ');
  const item = step.say[lang];
  const advice = step.advice?.[lang];
  const earlier = mistake.earlierUnlistedAction && m.earlierStray(named(mistake.earlierUnlistedAction));

  switch (mistake.kind) {
    case 'stray':
      return m.stray(named(mistake.line), item);
    case 'forbidden':
      return m.forbidden(named(mistake.line));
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
      return join(m.otherResult(mistake.got, step.result!), advice ?? earlier);
  }
}
