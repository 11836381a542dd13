// Borrow finds the declarations that a solution takes from files which the lab's build leaves out: its tests, and the course's files
// that the overlay hides. Whole files would bring the course's network and its checker with them.
//
//	borrow -overlay FILE -tags LIST -rpc IMPORT_PATH -rpc-folder FOLDER
//
// It runs in the solution's folder. It prints a JSON object with the text of each file that the overlay must add.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"go/build"
	"os"
	"path/filepath"
	"strings"
)

func main() {
	overlayFile := flag.String("overlay", "", "the file for go build -overlay")
	tags := flag.String("tags", "", "the build tags, with commas")
	rpc := flag.String("rpc", "", "the import path of labrpc")
	rpcFolder := flag.String("rpc-folder", "", "the folder of labrpc")
	flag.Parse()

	var overlay struct{ Replace map[string]string }
	data, err := os.ReadFile(*overlayFile)
	exitOn(err)
	exitOn(json.Unmarshal(data, &overlay))
	solution, err := os.Getwd()
	exitOn(err)
	build.Default.BuildTags = strings.Split(*tags, ",")

	all := &project{
		overlay:      overlay.Replace,
		solution:     solution,
		root:         filepath.Dir(*rpcFolder),
		importPrefix: strings.TrimSuffix(*rpc, "labrpc"),
		packages:     map[string]*goPackage{},
	}
	exitOn(json.NewEncoder(os.Stdout).Encode(borrow(all)))
}

func exitOn(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
