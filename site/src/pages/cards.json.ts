// The names of everything that the review can ask. The menu needs them to count what is due.
import { buildDeck } from '../review/deck.ts';

export const GET = async (): Promise<Response> => Response.json(Object.keys(await buildDeck('en')));
