<script lang="ts">
  // A figure of the article: a story's sentences next to the lessons' stage. It plays once when it comes into view. The
  // reader can step through it, or act on the cluster, which then runs freely until the reader returns to the story.
  // The bar at the bottom (VariantBar.svelte) changes to the figure's variant: the same story without one of Raft's
  // rules, or another ending that answers a question.
  //
  // article.css gives the figure a size that doesn't depend on its state, so the text around it never moves.
  import { onMount, untrack } from 'svelte';
  import Announce from '../base/Announce.svelte';
  import type { Lang } from '../base/lang.ts';
  import { NoWasmError } from '../cluster/api.ts';
  import { asActionTarget, LiveSession, runActions } from '../cluster/session.ts';
  import type InteractivePlayer from '../interactive/InteractivePlayer.svelte';
  import { interactiveMessages } from '../interactive/messages.ts';
  import type { Figure } from './article.ts';
  import { articleMessages } from './articleMessages.ts';
  import { type FigureText, ruleOffAnchor, sentencesOf } from './articleText.ts';
  import { plainText } from './inlineMarkdown.ts';
  import LessonStage from './LessonStage.svelte';
  import { renderRichText } from './mentions.ts';
  import { parseTimedAction, scriptOf } from './scenarios.ts';
  import { stillUrl } from './stillUrl.ts';
  import { prefersReducedMotion, StoryPlayer } from './storyPlayer.svelte.ts';
  import VariantBar from './VariantBar.svelte';

  let { title, figure, text, lang }: { title: string; figure: Figure; text: FigureText; lang: Lang } =
    $props();

  /** The time for which a figure that plays by itself stays at the end of a sentence. */
  const READING_MS = { base: 900, perCharacter: { en: 30, zh: 70 } };
  /** The band of the window in which the reader is looking, as an IntersectionObserver's margin. */
  const CENTRE = '-25% 0px -55%';
  const RAFT_ACTIONS = ['timeOut *', 'propose * 1 x', 'propose * 1 y', 'propose * 1 z'];

  const m = $derived(articleMessages(lang));
  const hasSwitch = $derived(figure.setting !== undefined);
  let showsVariant = $state(false);
  const anchor = $derived(`#${showsVariant ? ruleOffAnchor(text.id) : text.id}`);
  const telling = $derived(showsVariant ? figure.variant : figure.original);
  const sentences = $derived(sentencesOf(text, showsVariant));
  /** The picture that replaces the stage if the simulator can't run, for example without WebAssembly. */
  const still = $derived((showsVariant && text.variant.still) || text.still);
  // svelte-ignore state_referenced_locally
  let story = $state.raw(new StoryPlayer(title, figure.original.story, figure.startMs));
  let root: HTMLElement;
  let nextButton: HTMLElement;
  let session = $state.raw<LiveSession | null>(null);
  let player: InteractivePlayer | undefined = $state();
  let error = $state('');
  let selected = $state(-1);

  let isNear = $state(false);
  let isVisible = $state(false);
  let isCentred = $state(false);
  /** The first figure can stand next to the introduction, where it is centred before the reader reaches its section. */
  let isSectionCentred = $state(false);
  let wasOperated = $state(false);
  /** Whether the reader has used a control of the figure. A link that turns its rule off doesn't count. */
  let speaks = $state(false);
  /** A figure that only peeks into the window doesn't start by itself, because the reader is still in the text. */
  const mayPlay = $derived(wasOperated ? isVisible : isCentred && isSectionCentred);
  /** Whether the story plays through all its sentences, only to the end of the current one, or not at all. */
  let mode = $state<'all' | 'sentence' | 'paused'>('paused');
  /** Whether the cluster runs freely, after the reader has interrupted the story. */
  let running = $state(false);
  /** Counts the returns to the story. Each of them needs a new cluster. */
  let returns = $state(0);

  const { current, atSentenceEnd } = $derived(story);
  const isOver = $derived(story.time >= story.end);
  const hasEnded = $derived(showsVariant && isOver && story.ready && !story.interrupted);
  const isMoving = $derived(story.interrupted ? running : story.playing || (mode === 'all' && !isOver));
  /** Each cluster needs a simulator's memory, so a distant figure keeps its own only if the reader has changed it. */
  const needsCluster = $derived(isNear || story.interrupted);

  onMount(() => {
    if (!prefersReducedMotion()) mode = 'all';
    followLink();
    const observe = (target: Element, rootMargin: string, report: (intersects: boolean) => void) => {
      const observer = new IntersectionObserver((entries) => report(entries.at(-1)!.isIntersecting), {
        rootMargin,
      });
      observer.observe(target);
      return observer;
    };
    const observers = [
      observe(root, '400px 0px', (intersects) => (isNear = intersects)),
      observe(root, '-52px 0px 0px', (intersects) => (isVisible = intersects)),
      observe(root, CENTRE, (intersects) => (isCentred = intersects)),
      observe(root.closest('section')!, CENTRE, (intersects) => (isSectionCentred = intersects)),
    ];
    return () => {
      for (const observer of observers) observer.disconnect();
    };
  });

  async function loadCluster(): Promise<LiveSession> {
    const { scenario } = telling;
    const loaded = await LiveSession.create(scriptOf(scenario));
    await runActions(asActionTarget(loaded), scenario.actions!.map(parseTimedAction));
    loaded.freezeActions();
    // An action in the middle of the story discards the rest of its run, which the labels would still read.
    loaded.subscribe((forked) => forked && story.interrupt());
    return loaded;
  }

  $effect(() => {
    void returns;
    if (!needsCluster) return;
    let isWanted = true;
    error = '';
    const loading = loadCluster().catch((e: Error) => {
      const { noWasm, failed } = interactiveMessages(lang);
      error = e instanceof NoWasmError ? noWasm : failed(e.message);
      return null;
    });
    void loading.then((loaded) => {
      if (isWanted) session = loaded;
    });
    return () => {
      isWanted = false;
      story.detach();
      session = null;
      selected = -1;
      void loading.then((loaded) => loaded?.close());
    };
  });

  $effect(() => {
    if (!player || !session) return;
    const { model } = session;
    untrack(() => {
      story.attach(model, (t) => player?.pauseAt(t));
      story.pause();
    });
  });

  // An open menu stops the story, so that the reader's action applies to the picture that they see.
  $effect(() => {
    if (selected >= 0) mode = 'paused';
  });
  $effect(() => {
    if (!isVisible) running = false;
  });

  /** Whether the reader has used the switch, which puts this figure into the page's address. */
  let hasSetAddress = false;
  // Once the reader has moved on, that address would make the browser's Back button return to this figure.
  $effect(() => {
    if (isVisible || !hasSetAddress) return;
    hasSetAddress = false;
    if (location.hash === anchor)
      history.replaceState(history.state, '', location.pathname + location.search);
  });

  $effect(() => {
    if (!story.ready || story.interrupted || !mayPlay || mode === 'paused') return story.pause();
    if (!atSentenceEnd) return untrack(() => story.play());
    if (mode !== 'all' || isOver) return;

    const next = current + 1;
    const ms = READING_MS.base + READING_MS.perCharacter[lang] * sentences[current]!.length;
    const timer = setTimeout(() => story.playSentence(next), ms);
    return () => clearTimeout(timer);
  });

  /** Plays one sentence, and discards the reader's actions. */
  function goTo(sentence: number): void {
    if (sentence < 0 || sentence >= sentences.length) return;
    if (story.interrupted) {
      story.detach();
      story.interrupted = false;
      session = null;
      running = false;
      returns++;
    }
    wasOperated = true;
    selected = -1;
    mode = 'sentence';
    story.playSentence(sentence);
  }

  /** Changes to the variant or back to the original story, and discards the reader's actions. */
  function changeTelling(toVariant: boolean): void {
    story.detach();
    session = null;
    running = false;
    showsVariant = toVariant;
    story = new StoryPlayer(title, telling.story, figure.startMs);
  }

  function toggleVariant(): void {
    const before = current;
    changeTelling(!showsVariant);
    if (!hasSwitch && !showsVariant) {
      goTo(sentences.length - 1);
    } else if (prefersReducedMotion()) {
      // Nothing plays by itself then, so a switch compares the two pictures of the same sentence.
      goTo(hasSwitch ? before : figure.shared);
    } else {
      goTo(hasSwitch ? Math.min(before, figure.shared) : figure.shared);
      mode = 'all';
    }

    // The address follows the switch, so that the reader can share it, and a link to it works a second time.
    if (hasSwitch) {
      history.replaceState(history.state, '', anchor);
      hasSetAddress = true;
    }
  }

  /** Turns the rule off if the page's address asks for that. It starts where the two stories part. */
  function followLink(): void {
    if (!hasSwitch || location.hash !== `#${ruleOffAnchor(text.id)}`) return;
    changeTelling(true);
    goTo(figure.shared);
    if (!prefersReducedMotion()) mode = 'all';
  }

  function togglePlaying(): void {
    wasOperated = true;
    if (story.interrupted) running = !running;
    else if (isMoving) mode = 'paused';
    else {
      if (atSentenceEnd) goTo(isOver ? 0 : current + 1);
      mode = 'all';
    }
  }

  function takeOver(): void {
    story.interrupt();
    running = true;
  }

  /** Keeps the keys that scroll the page from the player, and lets the left and right arrows step through the story. */
  function onKey(e: KeyboardEvent): void {
    const target = e.target as Element;
    if (e.altKey || e.ctrlKey || e.metaKey || target.closest('input, select')) return;

    const scrolls =
      e.key === 'Home' || e.key === 'End' || (e.key === ' ' && !target.closest('[role=button]'));
    const step = story.interrupted ? undefined : { ArrowLeft: -1, ArrowRight: 1 }[e.key];
    if (scrolls || step) e.stopPropagation();
    if (!step) return;

    // The focus may be on a message or in a menu, which the next sentence removes.
    nextButton.focus({ preventScroll: true });
    speaks = true;
    goTo(current + step);
  }
</script>

<svelte:window onhashchange={followLink} />

{#snippet invitation()}
  <span class="invitation">{m.interfere}</span>
{/snippet}

<!-- svelte-ignore a11y_no_noninteractive_element_interactions (the handlers only observe the controls inside) -->
<figure
  bind:this={root}
  class={['live not-content', { narrating: !story.interrupted, unsafe: hasSwitch && showsVariant }]}
  data-cluster={story.ready ? 'on' : undefined}
  data-playing={story.playing || running || undefined}
  onkeydowncapture={onKey}
  onclickcapture={() => (speaks = true)}
>
  <div class="lesson-stage">
    {#if session}
      <LessonStage
        bind:player
        bind:selected
        bind:playing={running}
        {session}
        {story}
        {lang}
        scenario={telling.scenario}
        narration={story.interrupted ? undefined : sentences}
        label={m.figure(title)}
        details={false}
        showUndo={false}
        startTime={untrack(() => story.time)}
        quickActions={session.initialScript.kind === 'raft' ? RAFT_ACTIONS : []}
        leadingTools={story.interrupted ? undefined : invitation}
        onact={takeOver}
        onpick={(picked) => {
          if ('message' in picked && picked.message) mode = 'paused';
        }}
      />
    {:else if error}
      <div class="fallback">
        <p>{error}</p>
        <img src={stillUrl(still)} alt={still.alt}>
      </div>
    {:else}
      <p>{interactiveMessages(lang).loading}</p>
    {/if}
  </div>
  <!-- The keyboard uses "Back" and "Next". A small window hides a finished sentence, which would lose the focus. -->
  {#each [false, true] as isVariant (isVariant)}
    {const isShown = $derived(isVariant === showsVariant)}
    <!-- The list that isn't shown keeps its room, so that the figure's height stays the same. -->
    <ol inert={!isShown}>
      {#each sentencesOf(text, isVariant) as sentence, i (i)}
        <li class={{ differs: isVariant && i >= figure.shared }}>
          <button
            type="button"
            data-step={i + 1}
            tabindex="-1"
            aria-current={isShown && i === current && !story.interrupted ? 'step' : undefined}
            onclick={() => goTo(i)}
          >
            <!-- Chromium would report a number from CSS to screen readers again in each frame of any figure. -->
            <span class="number" data-pagefind-ignore>{i + 1}</span>
            <span>{@html renderRichText(sentence)}</span>
          </button>
        </li>
      {/each}
    </ol>
  {/each}
  <div class="controls">
    <button type="button" class="btn" onclick={togglePlaying}>
      {isMoving ? m.pause : isOver && !story.interrupted ? m.again : m.play}
    </button>
    <span>{story.interrupted ? '' : `${current + 1} / ${sentences.length}`}</span>
    {#if !story.interrupted}
      <button type="button" class="btn" aria-disabled={current === 0} onclick={() => goTo(current - 1)}>
        {m.back}
      </button>
    {/if}
    <!-- One button has both jobs, so that it keeps the keyboard focus. -->
    <button
      bind:this={nextButton}
      type="button"
      class="btn next"
      aria-disabled={!story.interrupted && current === sentences.length - 1}
      onclick={() => goTo(story.interrupted ? current : current + 1)}
    >
      {story.interrupted ? m.resume : m.next}
    </button>
  </div>
  {#if speaks}
    <Announce text={error || plainText(sentences[current] ?? '')} />
    <Announce text={hasEnded ? plainText(text.variant.outcome) : ''} />
  {/if}
  <VariantBar
    {lang}
    {hasSwitch}
    variant={text.variant}
    isActive={showsVariant}
    {hasEnded}
    ontoggle={toggleVariant}
  />
</figure>
