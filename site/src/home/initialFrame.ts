// Computes the first frame of the home page's cluster when the site is built. It runs the same script in the same
// WebAssembly simulator as the browser does, so the animation starts exactly at the prerendered picture.

import { loadEngine } from '../cluster/nodeLoader.ts';
import { createModel, parseScript } from '../cluster/session.ts';
import { RecordDecoder } from '../player/trace.ts';
import { type Frame, INITIAL_SCRIPT, lastFrame } from './heroAnimation.ts';

export async function computeInitialFrame(): Promise<Frame> {
  const engine = await loadEngine('public/wasm');
  const now = engine.create(INITIAL_SCRIPT);
  if (typeof now === 'object') throw new Error(`the home page's initial script: ${now.error}`);

  const model = createModel(parseScript(INITIAL_SCRIPT));
  model.append(new RecordDecoder().push(engine.take()), now);
  model.setExpectedArrivals(new Float64Array(engine.flights().slice().buffer));
  return lastFrame(model);
}
