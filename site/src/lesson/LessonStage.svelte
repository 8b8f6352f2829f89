<script lang="ts">
  // The player of the lessons and of the article's figures. It is the playground's InteractivePlayer, directed through
  // a Stage (player/stage.ts): it labels what a story's sentence is about, and adds the scenario's cards and drawing.
  import type { ComponentProps } from 'svelte';
  import InteractivePlayer from '../interactive/InteractivePlayer.svelte';
  import { provideStage } from '../player/stage.ts';
  import { drawScenery, layOutScenario } from './drawings.ts';
  import { nextIndexes } from './nextIndexes.ts';
  import { NodeCards } from './nodeCards.ts';
  import type { Scenario } from './schema.ts';
  import { SentenceSpotlight } from './spotlight.ts';
  import type { StoryPlayer } from './storyPlayer.svelte.ts';

  interface Props extends ComponentProps<typeof InteractivePlayer> {
    scenario: Scenario;
    story: StoryPlayer | null;
    /** The story's sentences while it is being narrated, and otherwise undefined. */
    narration: string[] | undefined;
    /** The player's name for screen readers, on a page with several players. */
    label?: string;
    player?: InteractivePlayer | undefined;
  }
  let {
    session,
    lang,
    scenario,
    story,
    narration,
    label,
    player = $bindable(),
    playing = $bindable(false),
    selected = $bindable(-1),
    ...playerProps
  }: Props = $props();

  // A new session gets a new component.
  // svelte-ignore state_referenced_locally
  const { model } = session;
  const cards = $derived(new NodeCards(model, (t) => session.settings(t), lang));
  model.card = (node, state, t) => cards.card(scenario.draws ?? [], node, state, t);

  const sentence = $derived(story?.current ?? -1);
  const text = $derived(narration?.[sentence]);
  const spotlight = $derived.by(() => {
    if (!story || text === undefined) return null;
    const claims = story.sentences[sentence]!.shows?.['network'] ?? '';
    return new SentenceSpotlight(model, { text, claims, ...story.spanOf(sentence) }, lang);
  });

  provideStage({
    get label() {
      return label;
    },
    // The task after a story may ask the learner to compare what happens with the story.
    get showsWholeRun() {
      return story !== null;
    },
    layOut: (cuts, view) => layOutScenario(scenario, model, cuts, view),
    scenery: (state, t, layout) => drawScenery(scenario, model, state, t, layout, lang, spotlight !== null),
    spotlight: (state) => spotlight?.at(state) ?? null,
    nextIndexes: (state) => (scenario.draws?.includes('nextIndex') ? nextIndexes(model, state) : []),
  });
</script>

<InteractivePlayer bind:this={player} bind:playing bind:selected {session} {lang} {...playerProps} />
