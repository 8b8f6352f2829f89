// Records a lesson's scenario, so that tests can compare the claims in lesson.json with the facts (claims.ts).
import { createModel, parseScript, runActions } from '../../src/cluster/session.ts';
import { type Facts, factsOf } from '../../src/lesson/claims.ts';
import { NodeCards } from '../../src/lesson/nodeCards.ts';
import { parseTimedAction, scriptOf } from '../../src/lesson/scenarios.ts';
import type { Scenario } from '../../src/lesson/schema.ts';
import { nodeName } from '../../src/player/describe.ts';
import type { Model } from '../../src/player/model.ts';
import type { Engine } from './engine.ts';

export interface Recording {
  model: Model;
  /** Returns all claims that are true at a time, including the lines of the cards. */
  claimsAt(ms: number): Facts;
}

/** Runs a scenario to its end. */
export async function recordScenario(engine: Engine, scenario: Scenario): Promise<Recording> {
  const script = parseScript(scriptOf(scenario));
  const model = createModel(script);
  engine.onrecords = (records, now) => model.append(records, now);
  engine.create(scriptOf(scenario));
  await runActions(engine, (scenario.actions ?? []).map(parseTimedAction));

  const changes = parseScript(engine.script()).actions.filter((a) => a.line.startsWith('set '));
  const settings = (t: number): Map<string, string[]> => {
    const lines = changes.filter((a) => a.at <= t).map((a) => a.line);
    return new Map([...script.settings, ...parseScript(lines.join('\n')).settings]);
  };
  const cards = new NodeCards(model, settings, 'en');

  function claimsAt(ms: number): Facts {
    const state = model.stateAfter(model.countAt(ms * 1e6));
    const facts = factsOf(model, state);
    for (const i of state.nodes.keys()) {
      const card = cards.card(scenario.draws ?? [], i, state, ms * 1e6);
      facts[nodeName(model, i)]!.push(...card.map((line) => `${line.label}: ${line.value}`));
    }
    return facts;
  }
  return { model, claimsAt };
}
