// The build runs the opening in the same engine as the browser, so the still picture is the first frame.
import { modelOf, readScript } from '../cluster/session.ts';
import { loadEngine } from '../cluster/nodeLoader.ts';
import { RecordDecoder } from '../player/trace.ts';
import { OPENING, type Picture, pictureOf } from './heroAnimation.ts';

export async function stillPicture(): Promise<Picture> {
  const engine = await loadEngine('public/wasm');
  const now = engine.create(OPENING);
  if (typeof now === 'object') throw new Error(`the home page's opening: ${now.error}`);

  const model = modelOf(readScript(OPENING));
  model.append(new RecordDecoder().push(engine.take()), now);
  model.expect(new Float64Array(engine.flights().slice().buffer));
  return pictureOf(model);
}
