// Package build compiles a student's server to a WebAssembly module, with the installed Go.
//
// [Build] is the main entry point. It calls [submission.Prepare] to turn the student's folder into a source tree, runs
// the go command on that tree within [Limits], and returns a [Module]. [Commands] plans the same build for an
// environment without the go command, such as a browser. [Debug] compiles a [Native] executable instead.
// Build errors have the type [*submission.Error].
//
// The package deals with the go command, its caches and its resource limits. It must not depend on the rules for
// submitted code, on the tests, or on how a module is run. Building a module must never run the student's code.
//
// # Go releases
//
// A build uses an installed Go 1.27, or else a newer one. It uses Go 1.26 only if GOTOOLCHAIN names it. The grader's
// sandbox relies on private symbols of Go's runtime, which a new release could change. So before the first build with a
// release, Options.SelfTest checks a small test server that was compiled with that release.
//
// # Reproducibility
//
// The same sources and the same Go release give the same bytes, regardless of the paths of the student's folder, the
// cache and the temporary files.
//
// # Caches
//
// Go's build cache holds compiled packages. Builds of untrusted code can use a read-only cache instead, so that one
// submission can't affect another (Options.CacheServer). Copying the cache for each build would isolate the builds
// too, but it would be slower.
//
// Finished modules can be cached as well (Options.ModuleDir). Cached packages and modules are verified with checksums,
// because damaged code could make a correct server fail.
//
// # Processes
//
// Compilers keep running when only their go command is killed. On Unix, each build of a module therefore has its own
// process group. A watcher process kills the group when the grader exits for any reason.
package build
