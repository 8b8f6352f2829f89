// Links to the project's repository. The manual is not part of the website, so pages link to the manual's files in the
// repository.

/** The module path in go.mod. */
const MODULE = 'github.com/raftlab/raftlab';

export const REPOSITORY = `https://${MODULE}`;
export const INSTALL_COMMAND = `go install ${MODULE}/cmd/grade@latest`;

/** Returns the address of a file in the repository, such as "docs/README.md". */
export const repositoryFileUrl = (path: string): string => `${REPOSITORY}/blob/HEAD/${path}`;
