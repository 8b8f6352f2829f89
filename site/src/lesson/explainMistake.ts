// Builds the message that Task.svelte shows when the learner makes a mistake in a task. goals.ts describes the kinds
// of mistakes.
import type { Lang } from '../base/lang.ts';
import { actionText, interactiveMessages } from '../interactive/messages.ts';
import type { Mistake } from './goals.ts';
import { lessonMessages } from './messages.ts';
import type { Subgoal } from './scenarios.ts';

/** Returns a few sentences that explain a mistake. `subgoal` is the checklist item at which it happened. */
export function explainMistake(mistake: Mistake, subgoal: Subgoal, lang: Lang): string {
  const m = lessonMessages(lang);
  const describeAction = (line: string): string => actionText(interactiveMessages(lang), line);
  const join = (...sentences: (string | undefined)[]): string =>
    sentences.filter(Boolean).join(lang === 'zh' ? '' : ' ');

  const item = subgoal.say![lang];
  const advice = subgoal.advice?.[lang];
  const earlier =
    mistake.earlierUnlistedAction && m.earlierStray(describeAction(mistake.earlierUnlistedAction));

  switch (mistake.kind) {
    case 'stray':
      return m.stray(describeAction(mistake.line), item);
    case 'forbidden':
      return m.forbidden(describeAction(mistake.line));
    case 'partialCut':
      return join(m.partialCut, advice, m.linksInMenu);
    case 'otherCut':
      return join(m.otherCut(item), advice, m.linksInMenu);
    case 'late':
      return join(m.late(item), advice ?? earlier);
    case 'spoiled':
      return join(m.spoiled(item), advice ?? earlier);
    case 'miss':
      return join(subgoal.miss!.say[lang], earlier);
    case 'result':
      return join(m.otherResult(mistake.got, subgoal.result!), advice ?? earlier);
  }
}
