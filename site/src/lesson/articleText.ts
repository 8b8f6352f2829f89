// Splits the article's Markdown into sections, text and figures. The source is plain Markdown that GitHub can show: a
// figure is an image, a numbered list and a quotation. Section 10 of labs/lessons/FORMAT.md has an example.

/** An image of a figure's last moment. tests/stills.ts generates the files. */
export interface Still {
  /** The file's path, relative to labs/lessons/short. */
  path: string;
  alt: string;
}

/** The size of each still, in px. */
export const STILL_SIZE = { width: 700, height: 500 };

/** The words of a figure's second story, in which a rule is turned off or a task is performed. */
export interface VariantText {
  /** The words that introduce the title, such as "Try it". */
  label: string;
  /** The rule, or the task's question. */
  title: string;
  /** The number of sentences that the variant shares with the story. Its own sentences follow them. */
  shared: number;
  sentences: string[];
  still: Still | undefined;
  /** The closing sentence: what the rule had prevented, or the task's answer. */
  outcome: string;
}

export interface FigureText {
  /** The ID of the figure's section. */
  id: string;
  still: Still;
  sentences: string[];
  variant: VariantText;
}

/** A piece of a section: either Markdown text, or a figure with an empty `text`. */
export interface ArticleBlock {
  text: string;
  figure?: FigureText;
}

const FIGURE = /^(!\[.*\n\n(?:\d+\. .*\n)+\n(?:>.*\n)+)/m;
const IMAGE = /^!\[(.*)\]\((stills\/\w+\/([a-z0-9-]+)\.svg)\)$/m;
const TITLE = /^(?:<a id=".*?"><\/a>)?\*\*(.+?)\*\*[:：] ?(.+)/;

/** Returns the URL fragment that opens a section's figure with its rule turned off. */
export const ruleOffAnchor = (id: string): string => `${id}-off`;

/** Returns all sentences of a figure's story, or of its variant. */
export const sentencesOf = ({ sentences, variant }: FigureText, ofVariant: boolean): string[] =>
  ofVariant ? [...sentences.slice(0, variant.shared), ...variant.sentences] : sentences;

/** Returns the blocks of each section. The first section is the introduction. */
export function parseArticle(markdown: string): ArticleBlock[][] {
  const body = markdown.replaceAll('\r\n', '\n').replace(/^---\n[\s\S]*?\n---/, '');
  return body.split(/^(?=## )/m).map((section) =>
    // The result of split alternates between text and figures.
    section.split(FIGURE).flatMap((piece, i): ArticleBlock[] => {
      if (i % 2 === 1) return [{ text: '', figure: parseFigure(piece) }];
      if (IMAGE.test(piece))
        throw new Error(`the article: expected a list and a quotation after ${IMAGE.exec(piece)![2]}`);
      return piece.trim() ? [{ text: piece }] : [];
    }),
  );
}

const listItems = (markdown: string): string[] => markdown.match(/(?<=^\d+\. ).*/gm) ?? [];

function findStill(markdown: string): Still | undefined {
  const [, alt = '', path] = IMAGE.exec(markdown) ?? [];
  return path ? { path, alt } : undefined;
}

function parseFigure(markdown: string): FigureText {
  const id = IMAGE.exec(markdown)?.[3];
  const quotation = markdown.slice(markdown.search(/^>/m)).replace(/^> ?/gm, '').trim();
  const [, label, title] = TITLE.exec(quotation) ?? [];
  const firstNumber = /^(\d+)\. /m.exec(quotation)?.[1];
  if (!id || !label || !title || !firstNumber)
    throw new Error(`the article: this figure doesn't follow section 10 of FORMAT.md:\n${markdown}`);

  const variant = {
    label,
    title,
    shared: Number(firstNumber) - 1,
    sentences: listItems(quotation),
    still: findStill(quotation),
    outcome: quotation.split('\n').at(-1)!,
  };
  return { id, still: findStill(markdown)!, sentences: listItems(markdown), variant };
}
