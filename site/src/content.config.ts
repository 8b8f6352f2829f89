// Defines Astro's content collections, which load the lab handouts and the lessons from labs/ at build time.
import { defineCollection } from 'astro:content';
import { docsLoader, i18nLoader } from '@astrojs/starlight/loaders';
import { docsSchema, i18nSchema } from '@astrojs/starlight/schema';
import { z } from 'astro/zod';
import { handoutLoader } from './code/handoutLoader.ts';
import { lessonLoader } from './lesson/loader.ts';
import { lessonSchema } from './lesson/schema.ts';

export const collections = {
  docs: defineCollection({ loader: docsLoader(), schema: docsSchema() }),
  // The Chinese messages of the search, which Starlight lacks.
  i18n: defineCollection({ loader: i18nLoader(), schema: i18nSchema() }),
  // The labs' handouts, section by section; entry ids are "raft-en", "kv-zh" and so on.
  handout: defineCollection({
    loader: handoutLoader(),
    schema: z.object({
      intro: z.string(),
      sections: z.array(z.object({ part: z.string(), title: z.string(), html: z.string() })),
      skeleton: z.record(z.string(), z.string()),
    }),
  }),
  // The lessons from labs/lessons, one entry per language, with IDs such as "03-majority/en".
  lessons: defineCollection({
    loader: lessonLoader(),
    schema: z.object({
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
      lesson: lessonSchema,
    }),
  }),
};
