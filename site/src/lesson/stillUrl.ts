import { href } from '../base/i18n.ts';
import type { Still } from './articleText.ts';

/** Returns the address of a still. The stills of both languages are published below the English article. */
export const stillUrl = ({ path }: Still): string => href('en', `lessons/short/${path}`);
