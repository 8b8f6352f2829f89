module github.com/raftlab/raftlab

go 1.27.0

// The linters and the tests' NATS server are built separately, to keep their dependencies out of this file.
require (
	github.com/anishathalye/porcupine v1.3.1 // tests only: cross-checks our linearizability checker
	github.com/fatih/color v1.19.0 // colors, including on old Windows consoles
	github.com/gofrs/flock v0.13.2 // portable file locks that are released when a process is killed
	github.com/google/go-cmp v0.7.0 // tests only: diffs
	github.com/google/uuid v1.6.0 // the website includes its source code, for students' servers that import it
	github.com/mattn/go-isatty v0.0.24 // detects terminals, including Cygwin's
	github.com/nats-io/nats.go v1.56.0 // the queue for grading on many machines
	github.com/pelletier/go-toml/v2 v2.4.3 // reads course files, and reports unknown keys with their line
	github.com/rogpeppe/go-internal v1.16.0 // tests only: scripts that run the command
	github.com/spf13/cobra v1.10.2 // commands, help and shell completion
	github.com/spf13/pflag v1.1.0 // cobra's flags
	github.com/syumai/workers v0.31.0 // net/http in a Cloudflare Worker
	github.com/tailscale/hujson v0.0.0-20260727124030-b80ff77dac4f // edits launch.json, which may have comments
	github.com/tetratelabs/wazero v1.12.0 // compiles WebAssembly without cgo; see docs/maintaining.md to upgrade
	github.com/xuri/excelize/v2 v2.11.1 // reads .xlsx files, with a limit on the unpacked size
	github.com/yuin/goldmark v1.8.8 // tests only: parses GitHub's Markdown
	go.starlark.net v0.0.0-20261021141710-4f4267fb140d // the language of the labs' tests
	go.yaml.in/yaml/v3 v3.0.6 // reads Gradescope's exports, and CI files in tests
	golang.org/x/mod v0.44.0 // module paths and versions
	golang.org/x/sync v0.25.0 // parallel runs
	golang.org/x/sys v0.51.0 // process limits and the Windows console
	golang.org/x/term v0.49.0 // terminal size and raw input
	golang.org/x/text v0.45.0 // Excel's encodings, Unicode normalization and character widths
	golang.org/x/tools v0.54.0 // txtar, and go/analysis, so that other tools can run the checks of grade vet
)

require (
	github.com/inconshreveable/mousetrap v1.1.0 // indirect
	github.com/klauspost/compress v1.21.1 // indirect
	github.com/mattn/go-colorable v0.1.17 // indirect
	github.com/nats-io/nkeys v1.0.0 // indirect
	github.com/nats-io/nuid v1.0.1 // indirect
	github.com/richardlehane/mscfb v1.0.10 // indirect
	github.com/richardlehane/msoleps v1.0.6 // indirect
	github.com/tiendc/go-deepcopy v1.7.2 // indirect
	github.com/xuri/efp v0.0.3-0.20260924042702-217b81952dec // indirect
	github.com/xuri/nfp v0.0.2-0.20250530014748-2ddeb826f9a9 // indirect
	golang.org/x/crypto v0.62.0 // indirect
	golang.org/x/net v0.65.0 // indirect
)
