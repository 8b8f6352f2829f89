// Defines Astro's content collections, which load the handouts, the guides and the lessons at build time.
import { defineCollection } from 'astro:content';
import { docsLoader, i18nLoader } from '@astrojs/starlight/loaders';
import { docsSchema, i18nSchema } from '@astrojs/starlight/schema';
import { z } from 'astro/zod';
import { handoutLoader } from './code/handoutLoader.ts';
import type { ArticleBlock } from './lesson/articleText.ts';
import { articleLoader, lessonLoader } from './lesson/loader.ts';
import { lessonSchema } from './lesson/schema.ts';
import { manualLoader, topicsLoader } from './manual/loader.ts';

const section = z.object({ title: z.string(), html: z.string() });
const lessonText = z.object({
  name: z.string(),
  lang: z.enum(['en', 'zh']),
  title: z.string(),
  description: z.string(),
  minutes: z.number().int().positive(),
  sections: z.array(
    z.array(
      z.object({
        kind: z.string(),
        id: z.string(),
        text: z.string(),
        html: z.string(),
        sentences: z.array(z.string()),
      }),
    ),
  ),
});

export const collections = {
  docs: defineCollection({ loader: docsLoader(), schema: docsSchema() }),
  // The Chinese messages of the search, which Starlight lacks.
  i18n: defineCollection({ loader: i18nLoader(), schema: i18nSchema() }),
  // The labs' handouts, section by section; entry ids are "raft-en", "kv-zh" and so on.
  handout: defineCollection({
    loader: handoutLoader(),
    schema: z.object({
      parts: z.array(section),
      background: z.array(section),
      reference: z.array(section),
      skeletonHashes: z.array(z.number()),
      skeleton: z.record(z.string(), z.string()),
    }),
  }),
  // The handouts and the students' guides as whole pages, with IDs such as "zh/debugging".
  manual: defineCollection({
    loader: manualLoader(),
    schema: z.object({
      name: z.string(),
      lang: z.enum(['en', 'zh']),
      textLang: z.enum(['en', 'zh']),
      title: z.string(),
      html: z.string(),
      headings: z.array(z.object({ depth: z.number(), slug: z.string(), text: z.string() })),
    }),
  }),
  // The sections of the manual's index that list published pages. The ID is the section's heading.
  topics: defineCollection({
    loader: topicsLoader,
    schema: z.object({ position: z.number(), names: z.array(z.string()), isForInstructors: z.boolean() }),
  }),
  // The lessons from labs/lessons, one entry per language, with IDs such as "03-majority/en".
  lessons: defineCollection({
    loader: lessonLoader(),
    schema: lessonText.extend({ lesson: lessonSchema }),
  }),
  // The text of "Raft in 30 minutes", with the IDs "short/en" and "short/zh".
  article: defineCollection({
    loader: articleLoader(),
    schema: lessonText.extend({ sections: z.custom<(ArticleBlock & { html: string })[][]>() }),
  }),
};
