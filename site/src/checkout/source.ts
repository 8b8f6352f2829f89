// The ways in which a browser hands over a checkout.

/**
 * - handle: a folder from the File System Access API. Only this kind can be read again after the student edits it.
 * - entry: a dropped folder in a browser without that API.
 * - list: a folder's files from an <input> element.
 */
export type Source = { name: string } & (
  | { kind: 'handle'; folder: FileSystemDirectoryHandle }
  | { kind: 'entry'; folder: FileSystemDirectoryEntry }
  | { kind: 'list'; files: File[] }
  | { kind: 'archive'; file: File }
);

declare global {
  interface Window {
    showDirectoryPicker?(options: { mode: 'read' }): Promise<FileSystemDirectoryHandle>;
  }
  interface FileSystemHandle {
    queryPermission?(options: { mode: 'read' }): Promise<PermissionState>;
    requestPermission?(options: { mode: 'read' }): Promise<PermissionState>;
  }
  interface DataTransferItem {
    getAsFileSystemHandle?(): Promise<FileSystemHandle | null>;
  }
}

/** Returns the dropped folder or archive, or undefined unless exactly one was dropped. */
export async function droppedSource(data: DataTransfer): Promise<Source | undefined> {
  const [item, ...others] = [...data.items].filter(({ kind }) => kind === 'file');
  if (!item || others.length > 0) return undefined;

  // The item is accessible only until the first await.
  const entry = item.webkitGetAsEntry();
  if (!entry?.isDirectory) {
    const file = item.getAsFile();
    return file ? { kind: 'archive', name: file.name, file } : undefined;
  }

  const handle = isSecureContext && (await item.getAsFileSystemHandle?.().catch(() => null));
  return handle
    ? { kind: 'handle', name: entry.name, folder: handle as FileSystemDirectoryHandle }
    : { kind: 'entry', name: entry.name, folder: entry as FileSystemDirectoryEntry };
}
