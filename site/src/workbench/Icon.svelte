<script lang="ts">
  // The icons on the buttons around the editor. The button supplies the label.
  const PATHS = {
    left: 'M2 3h12v10H2zM6 3v10',
    right: 'M2 3h12v10H2zM10 3v10',
    down: 'M4 6l4 4 4-4',
    up: 'M4 10l4-4 4 4',
    maximize: 'M9.5 3H13v3.5M6.5 13H3V9.5',
    add: 'M8 3v10M3 8h10',
    close: 'M4 4l8 8M12 4l-8 8',
    folder: 'M2 3.5h4L7.5 5H14v8H2z',
  };
  let { name }: { name: keyof typeof PATHS } = $props();
</script>

<svg
  width="16"
  height="16"
  fill="none"
  stroke="currentColor"
  stroke-width="1.4"
  stroke-linejoin="round"
  aria-hidden="true"
>
  <path d={PATHS[name]} />
</svg>
