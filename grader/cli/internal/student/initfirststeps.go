package student

// This file tells a student how to begin the lab that "grade init" has written.

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/shell"
	"github.com/raftlab/raftlab/labs"
)

// printAddedLab reports the changes to dir, and how to go on.
func (c *Commands) printAddedLab(a *labAddition, dir string) {
	handout := filepath.Join(dir, handoutFile(c.Lab, c.Lang))
	if a.isNew {
		c.Print("Added the lab %s. Its handout is %s.\n", "已添加实验 %s，实验说明见 %s。\n", c.Lab, handout)
	} else {
		c.Print("Added the missing files of the lab %s in %s.\n", "已补上实验 %s 在 %s 里缺少的文件。\n",
			c.Lab, c.listFolders(foldersOf(a.files)))
	}

	if len(a.moved) > 0 {
		targets := make(map[string]string)
		for from, to := range a.moved {
			targets[to] = from
		}
		c.Print("%s had another lab's code. That code is now in %s, where grade finds it too.\n",
			"%s 里原来是另一个实验的代码。它已被移到 %s，grade 在那里同样能找到它。\n",
			c.listFolders(foldersOf(a.moved)), c.listFolders(foldersOf(targets)))
	}
	for _, pkg := range a.kept {
		c.Print("Kept your %s/. To get the lab's version, rename yours, and repeat this command.\n",
			"保留了你的 %s/。要换成实验自带的版本，请把它改名，再运行一次本命令。\n", pkg)
	}
	c.printUnwritten(a.lab, foldersOf(a.files))
	c.printFirstSteps(a.lab, dir)
	if a.isNew {
		c.printEarlierLabs(dir)
	}
}

// printEarlierLabs prints the commands that test the labs in dir that come before the lab c.Lab.
func (c *Commands) printEarlierLabs(dir string) {
	co, err := openCheckout(dir, "", nil)
	if err != nil {
		return // the lab has been added all the same
	}
	earlier := labs.Path[:slices.Index(labs.Path, c.Lab)]
	commands := ""
	for _, l := range co.Labs {
		if slices.Contains(earlier, l.Name) && l.Code.Begun(nil, dir) {
			commands += "    grade --lab " + l.Name + c.LangFlag() + "\n"
		}
	}
	if commands != "" {
		c.Print("\nTo test or watch an earlier lab, name it:\n\n%s",
			"\n要测试或监视前面的实验，请写出它的名称：\n\n%s", commands)
	}
}

// printUnwritten names the earlier labs on which the lab runs, if their packages are among the new ones.
func (c *Commands) printUnwritten(lab *grader.Lab, newPackages []string) {
	if included, _ := labs.IncludedLab(c.Lab); included != "" {
		return // the student writes that lab as a part of this one
	}
	var unwritten []string
	for _, pkg := range slices.Backward(lab.Packages[1:]) {
		if slices.Contains(labs.Names, pkg) && slices.Contains(newPackages, pkg) {
			unwritten = append(unwritten, pkg)
		}
	}
	if unwritten != nil {
		c.Print("It runs on your code from earlier labs, but this folder has only skeletons in\n"+
			"%s. Write that code first, or copy it there.\n",
			"它要用到你在前面实验中写的代码，但这里的 %s 只是骨架。\n请先写好那些代码，或者把它们复制过来。\n", c.listFolders(unwritten))
	}
}

// listFolders returns a list such as "raft/, kv/".
func (c *Commands) listFolders(names []string) string {
	return strings.Join(names, "/"+c.Tr(", ", "、")) + "/"
}

// printFirstSteps prints the file with which the student begins the lab in dir, and the commands that test it.
func (c *Commands) printFirstSteps(lab *grader.Lab, dir string) {
	cd, lang := cdLine(dir), c.LangFlag()
	first := filepath.Join(dir, filepath.FromSlash(labs.FirstFile(lab.Starter())))
	included, includedFile := labs.IncludedLab(c.Lab)
	switch {
	case included != "":
		c.Print("Your server goes into %s. To test it:\n\n%s    grade --lab %s\n",
			"请在 %s 里编写你的服务器。测试方法：\n\n%s    grade --lab %s\n", filepath.Join(dir, includedFile), cd, included+lang)
		return
	case !isBuiltinLab(c.Lab):
		// The folder has a copy of the lab, which grade finds by itself.
		c.Print("Your code goes into %s. To test it:\n\n%s    grade%s\n",
			"请在 %s 里编写代码。测试方法：\n\n%s    grade%s\n", first, cd, lang)
		return
	}

	command := "grade"
	if !isDefaultLab(lab, dir) {
		command += " --lab " + lab.Name
	}
	part := lab.Parts[slices.IndexFunc(lab.Parts, func(p *script.Part) bool { return len(p.Requires) == 0 })]
	c.Print("Your code goes into %s. Start with the first part:\n\n%s    %s %s\n",
		"请在 %s 里编写代码。先从第一部分开始：\n\n%s    %s %s\n", first, cd, command, shell.Quote(part.Name)+lang)
	c.Print("\nLater, test the whole lab:\n\n    %s\n", "\n之后再测试整个实验：\n\n    %s\n", command+lang)
}

// isDefaultLab reports whether a bare "grade" in dir tests the lab. It doesn't if the folder has a later lab, or a
// course's own.
func isDefaultLab(lab *grader.Lab, dir string) bool {
	co, err := openCheckout(dir, "", nil)
	if err != nil || co.findBundledLab() != "" {
		return false
	}
	l := co.defaultLab()
	return l != nil && l.Name == lab.Name
}

// cdLine returns the line of an example that changes to dir, or "" for the current folder.
func cdLine(dir string) string {
	if dir == "." {
		return ""
	}
	return "    cd " + shell.Quote(dir) + "\n"
}
