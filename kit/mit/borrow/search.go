package main

import (
	"go/ast"
	"go/token"
	"strings"
)

// The standard library calls these methods through its interfaces, so no code of the project names them.
const implicitMethods = `String GoString Error Format Len Less Swap Push Pop Read Write Close Lock Unlock
	GobEncode GobDecode MarshalBinary UnmarshalBinary MarshalJSON UnmarshalJSON`

// A search follows the names in the files of the build to all declarations that they need. It knows no types, so a method is needed
// if its type is, and any needed code has the method's name.
type search struct {
	project *project
	reached []*goPackage
	needed  map[*declaration]bool
	methods map[string]bool
	imports map[*ast.ImportSpec]bool
}

// borrow returns the text of each file that the overlay must add, by its path.
func borrow(all *project) map[string]string {
	own := &search{project: all, needed: map[*declaration]bool{}, methods: map[string]bool{}, imports: map[*ast.ImportSpec]bool{}}
	for _, name := range strings.Fields(implicitMethods) {
		own.methods[name] = true
	}
	own.reach(all.load(all.solution))
	for count := -1; count < len(own.needed); {
		count = len(own.needed)
		for _, one := range own.reached {
			own.needUnnamed(one)
		}
	}
	return own.files()
}

// reach needs all that the build has of a package.
func (own *search) reach(next *goPackage) {
	for _, known := range own.reached {
		if known == next {
			return
		}
	}
	own.reached = append(own.reached, next)
	for _, one := range next.declarations {
		if !one.file.isLeftOut {
			own.need(one)
		}
	}
}

// needUnnamed adds methods, and each init function that uses a borrowed variable.
func (own *search) needUnnamed(owner *goPackage) {
	for _, one := range owner.declarations {
		if one.receiver != "" {
			isOnlyOne := owner.byName[qualified(one.receiver, one.names[0])] == one
			if isOnlyOne && own.methods[one.names[0]] && own.needed[owner.byName[one.receiver]] {
				own.need(one)
			}
		} else if function, is := one.node.(*ast.FuncDecl); is && function.Name.Name == "init" && own.usesBorrowedVariable(one) {
			own.need(one)
		}
	}
}

func (own *search) usesBorrowedVariable(function *declaration) (uses bool) {
	ast.Inspect(function.node, func(node ast.Node) bool {
		if identifier, is := node.(*ast.Ident); is && isGlobal(function.file, identifier) {
			used := function.file.owner.byName[identifier.Name]
			uses = uses || own.needed[used] && used.file.isLeftOut && used.keyword == token.VAR
		}
		return true
	})
	return uses
}

func (own *search) need(one *declaration) {
	if one == nil || own.needed[one] {
		return
	}
	own.needed[one] = true
	own.follow(one.file, one.node)
}

func (own *search) follow(file *goFile, start ast.Node) {
	ast.Inspect(start, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			if node.Recv != nil {
				own.follow(file, node.Recv)
			}
			own.follow(file, node.Type)
			if node.Body != nil {
				own.follow(file, node.Body)
			}
			return false
		case *ast.SelectorExpr:
			own.followSelector(file, node)
			return false
		case *ast.KeyValueExpr:
			// A key is either a field, or a constant or variable.
			if key, is := node.Key.(*ast.Ident); is {
				if one := file.owner.byName[key.Name]; one != nil && one.keyword != token.CONST && one.keyword != token.VAR {
					own.follow(file, node.Value)
					return false
				}
			}
		case *ast.InterfaceType:
			for _, method := range node.Methods.List {
				for _, name := range method.Names {
					own.methods[name.Name] = true
				}
			}
		case *ast.BasicLit:
			// An RPC names its method in a string: "Raft.RequestVote".
			own.methods[strings.Trim(node.Value[strings.LastIndex(node.Value, ".")+1:], "\"`")] = true
		case *ast.Ident:
			if isGlobal(file, node) {
				own.need(file.owner.byName[node.Name])
				own.followImport(file, ".", node.Name)
			}
		}
		return true
	})
}

func (own *search) followSelector(file *goFile, selector *ast.SelectorExpr) {
	if left, is := selector.X.(*ast.Ident); is && left.Obj == nil && own.followImport(file, left.Name, selector.Sel.Name) {
		return
	}
	own.methods[selector.Sel.Name] = true
	own.follow(file, selector.X)
}

// followImport returns whether the file imports a package under this name.
func (own *search) followImport(file *goFile, packageName, name string) bool {
	for _, spec := range file.syntax.Imports {
		known, local := own.project.imported(file, spec)
		if known != packageName || known == "." && (local == nil || local.byName[name] == nil) {
			continue
		}
		own.imports[spec] = true
		if local != nil {
			own.reach(local)
			own.need(local.byName[name])
		}
		return true
	}
	return false
}

// isGlobal returns false for a local variable, a parameter, a field's declaration and a label.
func isGlobal(file *goFile, identifier *ast.Ident) bool {
	return identifier.Obj == nil || identifier.Obj == file.syntax.Scope.Lookup(identifier.Name)
}
