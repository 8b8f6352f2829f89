// Generates /cards.json, the IDs of all review questions. The navigation bar uses it to count the questions that are
// due for review.
import { buildDeck } from '../review/deck.ts';

export const GET = async (): Promise<Response> => Response.json(Object.keys(await buildDeck('en')));
