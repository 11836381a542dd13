package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"path/filepath"
	"strings"
)

// files returns one new file for each file that lends a declaration, because each has its own imports.
func (own *search) files() map[string]string {
	texts := map[string]string{}
	for _, owner := range own.reached {
		for _, one := range owner.declarations {
			if !own.needed[one] || !one.file.isLeftOut {
				continue
			}
			// The end of the name must not mark the file as a test.
			path := filepath.Join(owner.folder, "raftlab_"+strings.TrimSuffix(filepath.Base(one.file.path), ".go")+"_borrowed.go")
			if texts[path] == "" {
				texts[path] = own.head(one.file)
			}
			texts[path] += one.file.excerpt(one.keyword, one.node)
		}
	}
	return texts
}

func (own *search) head(file *goFile) string {
	text := "package " + file.owner.name + "\n"
	for _, spec := range file.syntax.Imports {
		if own.imports[spec] {
			text += file.excerpt(token.IMPORT, spec)
		}
	}
	return text
}

// excerpt keeps the path and the line, for the compiler's errors and for stack traces.
func (own *goFile) excerpt(keyword token.Token, node ast.Node) string {
	start, end := own.positions.Position(node.Pos()), own.positions.Position(node.End())
	text := string(own.text[start.Offset:end.Offset])
	if _, lacksKeyword := node.(ast.Spec); lacksKeyword {
		text = keyword.String() + " " + text
	}
	return fmt.Sprintf("//line %s:%d\n%s\n", own.path, start.Line, text)
}
