package student

import "github.com/raftlab/raftlab/internal/i18n"

// This file contains the error messages that several commands share.

func errOneFolder(command string, found int) error {
	return i18n.Errorf("%s takes one folder, found %d arguments", "%s 只接受一个文件夹，却给了 %d 个参数", command, found)
}

func errCannotWrite(file string, err error) error {
	return i18n.Errorf("cannot write %s: %v", "无法写入 %s：%v", file, err)
}

func errNoPage(err error) error {
	return i18n.Errorf("cannot write the HTML replay: %v", "无法写入 HTML 回放：%v", err)
}

func errNoSkeleton(err error) error {
	return i18n.Errorf("cannot write the skeleton: %v", "无法写入代码骨架：%v", err)
}
