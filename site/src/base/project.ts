// Links to the project's repository, for the documents that the website doesn't publish.

/** The module path in go.mod. */
const MODULE = 'github.com/raftlab/raftlab';

export const REPOSITORY = `https://${MODULE}`;

/** Returns the address of a file in the repository, such as "docs/README.md". */
export const repositoryFileUrl = (path: string): string => `${REPOSITORY}/blob/HEAD/${path}`;
