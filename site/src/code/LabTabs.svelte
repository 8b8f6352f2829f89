<script module lang="ts">
  /** A message below the editor. `action` adds a button, and `bad` styles the message as an error. */
  export interface Notice {
    text: string;
    action?: [label: string, act: () => void];
    bad?: boolean;
  }
</script>

<script lang="ts">
  // The tabs of a lab page, with the actions that add, rename and remove a file. None of them overwrites a file.
  import type { Files } from '../grader/api.ts';
  import { filterFiles } from '../storage/files.ts';
  import type { Reason } from '../storage/versions.ts';
  import FileTabs from '../workbench/FileTabs.svelte';
  import { isProvidedFile } from '../workbench/folder.ts';
  import Icon from '../workbench/Icon.svelte';
  import { codeMessages } from '../workbench/messages.ts';
  import type { Workbench } from '../workbench/workbench.svelte.ts';
  import { findClash, isFileName, newFileText, pathBeside } from './labFiles.ts';
  import type { NameRequest } from './NameInput.svelte';
  import type { Project } from './project.svelte.ts';

  interface Props {
    project: Project;
    workbench: Workbench;
    /** The files that always have a tab. */
    paths: string[];
    /** Saves the files as a version, and then changes them. Returns false if the learner cancels. */
    changeFolder: (reason: Reason, change: (files: Files) => Files, text: string) => Promise<boolean>;
    onopen: (path: string) => void;
    onask: (request: NameRequest) => void;
    onnotice: (notice: Notice | undefined) => void;
  }
  let { project, workbench, paths, changeFolder, onopen, onask, onnotice }: Props = $props();

  const m = $derived(codeMessages(workbench.host.lang));

  /** Returns the reason why a file can't have this path. The file `replaced` is about to be removed. */
  function refusePath(path: string, replaced = ''): string | undefined {
    if (!isFileName(path)) return m.badName(path);
    const clash = findClash(
      project.fileNames().filter((name) => name !== replaced),
      path,
    );
    return clash && m.fileThere(clash);
  }

  /** Adds a file and opens it, or returns the reason why it can't. */
  function addFile(path: string, text: string): string | undefined {
    if (path in project.files) return m.fileThere(path);

    project.write(path, text);
    onopen(path);
    workbench.editor.goToLine(text.split('\n').length);
    workbench.checker.schedule();
    return undefined;
  }

  function newFile(): void {
    const sibling = isProvidedFile(project.activeFile) ? project.defaultFile() : project.activeFile;
    const accept = async (name: string) => {
      const path = pathBeside(sibling, name);
      return refusePath(path) ?? addFile(path, newFileText(project.files, path));
    };
    onask({ label: m.newFileName, value: pathBeside(sibling, ''), accept });
  }

  export function renameFile(old: string): void {
    const accept = async (name: string) => {
      const path = pathBeside(old, name);
      // Another tab may have taken the name, or removed the file.
      await project.refresh();
      if (path === old || !(old in project.files)) return undefined;
      const refusal = refusePath(path, old);
      if (refusal) return refusal;

      workbench.editor.copyStateTo(path);
      project.replace({ ...filterFiles(project.files, (n) => n !== old), [path]: project.files[old]! });
      workbench.editor.retainFiles(project.files);
      workbench.checker.schedule(0);
      onopen(path);
      return undefined;
    };
    onask({ label: m.newName(old), value: old, accept });
  }

  export async function removeFile(path: string): Promise<void> {
    if (project.fileNames().length === 1) return;

    let text = '';
    const remove = (files: Files): Files => {
      text = files[path] ?? '';
      return filterFiles(files, (name) => name !== path);
    };
    if (!(await changeFolder('remove', remove, m.removed(path)))) return;

    const undo = (): void => {
      const refusal = addFile(path, text);
      onnotice(refusal ? { text: refusal, bad: true } : undefined);
    };
    onnotice({ text: m.removed(path), action: [m.undo, undo] });
    if (document.activeElement === document.body) workbench.editor.view.focus();
  }
</script>

<FileTabs
  {workbench}
  files={paths}
  others={project.fileNames().filter((name) => !paths.includes(name))}
  {onopen}
  onrename={renameFile}
  onremove={removeFile}
/>
<button class="icon" title={m.newFile} aria-label={m.newFile} onclick={newFile}><Icon name="add" /></button>
