package submission

// This file lists the standard packages, compiler directives and file types that a submission may or may not use.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/gorelease"
)

// Allowed reports whether submitted code may import a standard package. If not, it returns the reason and suggests an
// alternative. The standard packages of the website's toolchain are selected with Allowed too.
func Allowed(path string) (ok bool, reason, advice i18n.Text) {
	if allowedPackages[path] {
		return true, i18n.Text{}, i18n.Text{}
	}
	if r, known := refusedPackages[path]; known {
		return false, r.reason, r.advice
	}
	first, _, isBelow := strings.Cut(path, "/")
	if r, known := refusedBelow[first]; known && isBelow {
		return false, r.reason, r.advice
	}
	return false, i18n.New("graded servers can't use this package", "被评分的服务器不能使用这个包"),
		i18n.New("Use another standard package, or write the code yourself.", "请使用别的标准库包，或自己编写所需代码。")
}

// A refusal explains why an import is not allowed.
type refusal struct{ reason, advice i18n.Text }

// These refusals apply to several packages.
var (
	needsCgo = refusal{reason: i18n.New(
		"cgo is not available: the server runs as WebAssembly",
		"不能用 cgo：服务器以 WebAssembly 运行"), advice: i18n.New(
		"Write it in Go.",
		"请用 Go 来写。")}
	onlyForTests = refusal{reason: i18n.New(
		"it is only for test files",
		"它只能用于测试文件"), advice: i18n.New(
		"Move the code that needs it to a file whose name ends in _test.go. The grader ignores those files.",
		"请把需要它的代码移到以 _test.go 结尾的文件。评分器忽略这些文件。")}
	logsToNetwork = refusal{reason: i18n.New(
		"it needs the network",
		"它需要网络"), advice: i18n.New(
		"Print with log or fmt. The report shows the output with virtual time stamps.",
		"请用 log 或 fmt 打印。报告会显示带虚拟时间的输出。")}
	usesNetwork = refusal{reason: i18n.New(
		"a graded server can't use the network directly",
		"被评分的服务器不能直接使用网络"), advice: i18n.New(
		`Use labrpc to reach the other servers: peers[i].Call("Raft.Method", &args, &reply).`,
		`请用 labrpc 联系其他服务器：peers[i].Call("Raft.Method", &args, &reply)。`)}
)

// allowedPackages holds the standard packages that work in the sandbox and are safe there. It includes os, because
// students use os.Getenv and os.Exit. The sandbox exposes only the program's data files, and nothing of the machine.
var allowedPackages = wordSet(`
	bufio bytes cmp context encoding errors fmt hash io iter log maps math os path
	reflect regexp runtime slices sort strconv strings structs sync time unicode unique unsafe uuid weak
	container/heap container/list container/ring
	compress/bzip2 compress/flate compress/gzip compress/lzw compress/zlib
	crypto crypto/aes crypto/cipher crypto/hmac crypto/md5 crypto/rand crypto/sha1 crypto/sha256
	crypto/sha3 crypto/sha512 crypto/subtle
	encoding/ascii85 encoding/base32 encoding/base64 encoding/binary encoding/csv encoding/gob
	encoding/hex encoding/json encoding/json/jsontext encoding/json/v2 encoding/xml
	flag
	hash/adler32 hash/crc32 hash/crc64 hash/fnv hash/maphash
	index/suffixarray
	io/fs io/ioutil
	log/slog
	math/big math/bits math/cmplx math/rand math/rand/v2
	net/netip net/url
	os/user
	path/filepath
	regexp/syntax
	runtime/debug runtime/metrics runtime/pprof
	sync/atomic
	text/scanner text/tabwriter text/template text/template/parse
	unicode/utf16 unicode/utf8
`)

// addedInGo maps each allowed package that a supported Go release lacks to the first release that has it, as 27 for 1.27.
var addedInGo = map[string]int{"encoding/json/jsontext": 27, "encoding/json/v2": 27, "uuid": 27}

// allowed is like Allowed, but also refuses a package that the installed Go doesn't have yet. Its path may then mean a
// package of the student's. Otherwise, [folder.laterGoProblem] has the reason.
func (f *folder) allowed(path string) (ok bool, reason, advice i18n.Text) {
	if GoMinor(f.goVersion) < addedInGo[path] {
		return false, i18n.Text{}, i18n.Text{}
	}
	return Allowed(path)
}

// reviewedPackages holds the standard packages that we refuse on purpose, although refusedPackages lacks them.
// The last line has those of other platforms and of experiments.
var reviewedPackages = wordSet(`
	archive/tar archive/zip crypto/des crypto/dsa crypto/ecdh crypto/ecdsa crypto/ed25519 crypto/elliptic
	crypto/fips140 crypto/hkdf crypto/hpke crypto/mldsa crypto/mlkem crypto/mlkem/mlkemtest crypto/pbkdf2 crypto/rc4
	crypto/rsa crypto/tls crypto/x509 crypto/x509/pkix database/sql database/sql/driver debug/buildinfo debug/dwarf
	debug/elf debug/gosym debug/macho debug/pe debug/plan9obj encoding/asn1 encoding/pem go/ast go/build
	go/build/constraint go/constant go/doc go/doc/comment go/format go/importer go/parser go/printer go/scanner
	go/token go/types go/version html html/template image image/color image/color/palette image/draw image/gif
	image/jpeg image/png mime mime/multipart mime/quotedprintable net/http net/http/cgi net/http/cookiejar
	net/http/fcgi net/http/httptest net/http/httptrace net/http/httputil net/http/pprof net/mail net/rpc
	net/rpc/jsonrpc net/smtp net/textproto runtime/coverage testing/cryptotest testing/fstest testing/iotest
	testing/quick testing/slogtest testing/synctest
	arena crypto/boring crypto/tls/fipsonly runtime/asan runtime/msan runtime/secret simd simd/archsimd syscall/js
`)

// standardPath matches the import paths that a release of Go could give to a public package.
var standardPath = regexp.MustCompile(`^[a-z][a-z0-9]*(/[a-z][a-z0-9]*)*$`)

// laterGoProblem reports whether a package that [folder.allowed] refuses may belong to a later Go than the installed or
// the tested one. If so, nobody has decided against it, and the code must not lose its points. A misspelled name looks
// the same.
func (f *folder) laterGoProblem(path string) (mayBeLater bool, reason, advice i18n.Text) {
	if minor := addedInGo[path]; minor != 0 {
		return true, i18n.Sprintf("it needs Go 1.%d, but %s is installed", "它需要 Go 1.%d，但安装的是 %s", minor, f.goVersion),
			i18n.New("Use another package, or grade with a newer Go.", "请使用别的包，或用更新的 Go 评分。")
	}

	_, refused := refusedPackages[path]
	isPrivate := slices.ContainsFunc(strings.Split(path, "/"), func(name string) bool {
		return name == "internal" || name == "vendor" || name == "cmd"
	})
	if refused || reviewedPackages[path] || isPrivate || !standardPath.MatchString(path) {
		return false, i18n.Text{}, i18n.Text{}
	}
	return true, i18n.Sprintf(
			"Go %s has no such package",
			"Go %s 没有这个包", languageVersion(gorelease.Tested)), i18n.New(
			"Check the import path. If the package is from a later Go, use another one, or install a newer grade.",
			"请检查导入路径。如果这个包来自更新的 Go，请改用别的包，或安装更新的 grade。")
}

// refusedPackages holds specific explanations for forbidden packages, by import path.
var refusedPackages = map[string]refusal{
	"C":           needsCgo,
	"runtime/cgo": needsCgo,
	"testing":     onlyForTests,
	"expvar":      logsToNetwork,
	"log/syslog":  logsToNetwork,
	"net":         usesNetwork,
	"syscall": {reason: i18n.New(
		"a graded server runs without an operating system",
		"被评分的服务器在没有操作系统的环境中运行"), advice: i18n.New(
		"Use time, sync and labrpc, and save state with the Persister.",
		"请用 time、sync 和 labrpc，并用 Persister 保存状态。")},
	"plugin": {reason: i18n.New(
		"a graded server can't load plugins",
		"被评分的服务器不能加载插件"), advice: i18n.New(
		"Import the package instead.",
		"请改为导入那个包。")},
	"embed": {reason: i18n.New(
		"a graded server can't use embed.FS",
		"被评分的服务器不能使用 embed.FS"), advice: i18n.New(
		`Write import _ "embed", and embed each file in a string or a []byte.`,
		`请写成 import _ "embed"，并把每个文件嵌入一个 string 或 []byte。`)},
	"os/exec": {reason: i18n.New(
		"a graded server can't start programs",
		"被评分的服务器不能启动程序"), advice: i18n.New(
		"Use a goroutine instead, and labrpc to reach the other servers.",
		"请改用 goroutine，并用 labrpc 联系其他服务器。")},
	"os/signal": {reason: i18n.New(
		"a graded server gets no signals",
		"被评分的服务器收不到信号"), advice: i18n.New(
		"Remove it. The grader stops a server by crashing it.",
		"请删去。评分器通过崩溃来停止服务器。")},
	"runtime/trace": {reason: i18n.New(
		"a graded server can't write files",
		"被评分的服务器不能写文件"), advice: i18n.New(
		"The grader records traces itself.",
		"评分器自己会记录跟踪。")},
	"runtime/race": {reason: i18n.New(
		"the race detector is not available in WebAssembly",
		"WebAssembly 里没有竞态检测器"), advice: i18n.New(
		"Run go test -race on your own machine.",
		"请在自己的机器上运行 go test -race。")},
	"time/tzdata": {reason: i18n.New(
		"it adds half a megabyte of time zones",
		"它会加入半兆字节的时区数据"), advice: i18n.New(
		"Use UTC.",
		"请用 UTC。")},
}

// refusedBelow holds the explanations for all packages below a folder, such as net. allowedPackages takes precedence.
var refusedBelow = map[string]refusal{
	"net":     usesNetwork,
	"testing": onlyForTests,
	"internal": {i18n.New(
		"it is internal to the standard library",
		"它是标准库的内部包"), i18n.New(
		"Use the public packages.",
		"请用公开的包。")},
	"crypto": {i18n.New(
		"a graded server doesn't need it",
		"被评分的服务器不需要它"), i18n.New(
		"You can use crypto/rand, crypto/md5 and crypto/sha256.",
		"可以使用 crypto/rand、crypto/md5 和 crypto/sha256。")},
}

// refusedDirectives maps the name of a forbidden //go: directive to the reason. All other directives are refused too,
// unless they are in allowedDirectives.
var refusedDirectives = map[string]i18n.Text{
	"embed":      i18n.New(`it works only with import _ "embed"`, `它只能和 import _ "embed" 一起使用`),
	"linkname":   i18n.New("it gives access to private parts of other packages", "它能访问其他包的私有部分"),
	"wasmimport": i18n.New("only the lab's framework can call the grader", "只有实验框架可以调用评分器"),
	"wasmexport": i18n.New("the grader calls only the lab's framework", "评分器只调用实验框架"),
	"debug":      i18n.New("the go line of go.mod determines the runtime's settings", "运行时的设置由 go.mod 的 go 行决定"),
	"nosplit":    i18n.New("it disables the stack overflow check", "它会关闭栈溢出检查"),
	"noescape":   i18n.New("it is only for assembly functions", "它只用于汇编函数"),
}

// allowedDirectives holds the names of the //go: directives that are known to be harmless.
var allowedDirectives = wordSet("build generate noinline norace nocheckptr fix")

// nonGoLanguages maps file extensions to language names. It covers the source files, other than Go files, that the go
// command would build.
var nonGoLanguages = map[string]i18n.Text{
	".s": assembly, ".S": assembly, ".sx": assembly,
	".c": i18n.Verbatim("C"), ".m": i18n.Verbatim("Objective-C"),
	".cc": i18n.Verbatim("C++"), ".cpp": i18n.Verbatim("C++"), ".cxx": i18n.Verbatim("C++"),
	".f": i18n.Verbatim("Fortran"), ".F": i18n.Verbatim("Fortran"),
	".for": i18n.Verbatim("Fortran"), ".f90": i18n.Verbatim("Fortran"),
	".swig": i18n.Verbatim("SWIG"), ".swigcxx": i18n.Verbatim("SWIG"), ".syso": i18n.New("object code", "目标代码"),
}

var assembly = i18n.New("assembly", "汇编")

func wordSet(words string) map[string]bool {
	m := make(map[string]bool)
	for w := range strings.FieldsSeq(words) {
		m[w] = true
	}
	return m
}
