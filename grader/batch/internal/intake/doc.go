// Package intake reads an untrusted submission from a folder, an archive or a git commit into a limited
// copy in memory. It must not know whose submission it is, or how it is graded.
package intake
