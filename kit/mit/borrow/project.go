package main

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"io"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"sort"
	"strings"
)

var majorVersion = regexp.MustCompile(`[/.]v\d+$`)

// A project reads the user's packages as the overlay shows them.
type project struct {
	overlay      map[string]string
	solution     string
	root         string // the folder that holds labrpc and its siblings
	importPrefix string // the import path of that folder
	packages     map[string]*goPackage
}

type goPackage struct {
	folder, name string
	declarations []*declaration
	byName       map[string]*declaration // A method's name is "Type.Method".
}

type goFile struct {
	path      string
	text      []byte
	syntax    *ast.File
	positions *token.FileSet
	owner     *goPackage
	isLeftOut bool
}

// A declaration is the smallest part of a file that can be borrowed. A group of constants stays whole because of iota.
type declaration struct {
	file     *goFile
	node     ast.Node
	keyword  token.Token // of a declaration that is no function
	names    []string
	receiver string
}

// load returns the package in a folder. It is empty if the folder has none.
func (own *project) load(folder string) *goPackage {
	if known := own.packages[folder]; known != nil {
		return known
	}
	loaded := &goPackage{folder: folder, byName: map[string]*declaration{}}
	own.packages[folder] = loaded
	// The files of the build come first, so that their names win.
	for _, isLeftOut := range []bool{false, true} {
		for _, name := range own.fileNames(folder) {
			if file := own.parse(filepath.Join(folder, name), isLeftOut); file != nil {
				loaded.add(file)
			}
		}
	}
	return loaded
}

func (own *project) fileNames(folder string) []string {
	var names []string
	entries, _ := os.ReadDir(folder)
	for _, entry := range entries {
		if _, isReplaced := own.overlay[filepath.Join(folder, entry.Name())]; !isReplaced {
			names = append(names, entry.Name())
		}
	}
	for file := range own.overlay {
		if filepath.Dir(file) == folder {
			names = append(names, filepath.Base(file))
		}
	}
	sort.Strings(names)
	return names
}

// parse returns nil unless go test would compile the file, and the file is of the kind that was asked for.
func (own *project) parse(file string, isLeftOut bool) *goFile {
	source, isReplaced := own.overlay[file]
	isTest := strings.HasSuffix(file, "_test.go")
	if isLeftOut != (isTest || isReplaced && source == "") || isTest && filepath.Dir(file) != own.solution {
		return nil
	}
	if source == "" {
		source = file
	}
	context := build.Default
	context.OpenFile = func(string) (io.ReadCloser, error) { return os.Open(source) }
	if matches, _ := context.MatchFile(filepath.Split(file)); !matches || filepath.Ext(file) != ".go" {
		return nil
	}
	text, err := os.ReadFile(source)
	if err != nil {
		return nil
	}
	// The compiler reports syntax errors later, in its usual words.
	positions := token.NewFileSet()
	syntax, err := parser.ParseFile(positions, file, text, 0)
	if err != nil {
		return nil
	}
	return &goFile{path: file, text: text, syntax: syntax, positions: positions, isLeftOut: isLeftOut}
}

func (own *goPackage) add(file *goFile) {
	if own.name == "" {
		own.name = file.syntax.Name.Name
	}
	if file.syntax.Name.Name != own.name {
		return // Tests may form a package of their own.
	}
	file.owner = own
	for _, top := range file.syntax.Decls {
		for _, one := range split(file, top) {
			own.declarations = append(own.declarations, one)
			for _, name := range one.names {
				if key := qualified(one.receiver, name); own.byName[key] == nil && name != "_" && key != "init" {
					own.byName[key] = one
				}
			}
		}
	}
}

func qualified(receiver, name string) string {
	return strings.TrimPrefix(receiver+"."+name, ".")
}

func split(file *goFile, top ast.Decl) []*declaration {
	if function, is := top.(*ast.FuncDecl); is {
		return []*declaration{{file: file, node: function, names: []string{function.Name.Name}, receiver: receiverOf(function)}}
	}
	group, is := top.(*ast.GenDecl)
	if !is || group.Tok == token.IMPORT {
		return nil
	}
	if group.Tok == token.CONST {
		return []*declaration{{file: file, node: group, keyword: token.CONST, names: namesIn(group.Specs...)}}
	}
	var parts []*declaration
	for _, spec := range group.Specs {
		parts = append(parts, &declaration{file: file, node: spec, keyword: group.Tok, names: namesIn(spec)})
	}
	return parts
}

func namesIn(specs ...ast.Spec) (names []string) {
	for _, spec := range specs {
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			names = append(names, spec.Name.Name)
		case *ast.ValueSpec:
			for _, name := range spec.Names {
				names = append(names, name.Name)
			}
		}
	}
	return names
}

func receiverOf(function *ast.FuncDecl) (name string) {
	if function.Recv == nil || len(function.Recv.List) == 0 {
		return ""
	}
	ast.Inspect(function.Recv.List[0].Type, func(node ast.Node) bool {
		if identifier, is := node.(*ast.Ident); is && name == "" {
			name = identifier.Name
		}
		return true
	})
	return name
}

// imported returns the name under which a file knows an import, and its package if that is in the project.
func (own *project) imported(file *goFile, spec *ast.ImportSpec) (name string, local *goPackage) {
	importPath := strings.Trim(spec.Path.Value, "\"`")
	name = strings.TrimPrefix(path.Base(majorVersion.ReplaceAllString(importPath, "")), "go-")
	if build.IsLocalImport(importPath) {
		local = own.load(filepath.Join(file.owner.folder, importPath))
	} else if strings.HasPrefix(importPath, own.importPrefix) {
		local = own.load(filepath.Join(own.root, strings.TrimPrefix(importPath, own.importPrefix)))
	}
	if spec.Name != nil {
		name = spec.Name.Name
	} else if local != nil && local.name != "" {
		name = local.name
	}
	return name, local
}
