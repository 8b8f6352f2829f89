package submission

// This file words the refusals of code that exceeds its Limits. The file at which a limit is reached may be small and
// innocent, so each refusal names the files that use most of the limit instead.

import (
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

func tooManyFiles(limit int, files limits.Usage) Problem {
	return Problem{Reason: i18n.Sprintf(
		"the code is over the limit of %d Go files. Most are in %s",
		"代码超出 %d 个 Go 文件的上限，大部分在 %s 里", limit, files.Most()), Advice: i18n.New(
		"Keep only your server's files in these packages.",
		"请只在这些包里保留服务器的文件。")}
}

func tooManyModuleFiles(limit int, files limits.Usage) Problem {
	return Problem{Reason: i18n.Sprintf(
		"the code is over the limit of %d Go files in other modules. Most are in %s",
		"代码超出其他模块共 %d 个 Go 文件的上限，大部分在 %s 里", limit, files.Most())}
}

func (c *checker) tooMuchSource() Problem {
	return Problem{Reason: i18n.Sprintf(
		"the Go files are over the limit of %s in total. Most of that is in %s",
		"Go 文件的总大小超过 %s 的上限，大部分在 %s 里", limits.Size(c.folder.limits.SourceSize), c.sizes.Most()), Advice: i18n.New(
		"Remove generated data.",
		"请去掉生成的数据。")}
}

func (c *checker) tooMuchEmbedded() i18n.Text {
	return i18n.Sprintf(
		"The Go files and the embedded files are over the limit of %s in total. Most of that is in %s.",
		"Go 文件和嵌入的文件加起来超过 %s 的上限，大部分在 %s 里。", limits.Size(c.folder.limits.SourceSize), c.sizes.Most())
}

// addSize counts bytes of the file with a display path toward Limits.SourceSize.
func (c *checker) addSize(file string, bytes int) {
	c.sizes[file] += int64(bytes)
	c.totalSize += int64(bytes)
}
