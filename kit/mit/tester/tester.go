// Package tester takes the place of the package tester1 in MIT's labs. Only the Persister stays, and what the solution uses.
package tester

// Annotations go to the course's own report, so these functions do nothing.

func Annotate(...interface{})                  {}
func AnnotatePoint(...interface{})             {}
func AnnotatePointColor(...interface{})        {}
func AnnotateInfo(...interface{})              {}
func AnnotateInfoInterval(...interface{})      {}
func AnnotateInterval(...interface{})          {}
func AnnotateIntervalColor(...interface{})     {}
func AnnotateContinuous(...interface{})        {}
func AnnotateContinuousColor(...interface{})   {}
func AnnotateContinuousEnd(...interface{})     {}
func PostAnnotatorInfoInterval(...interface{}) {}
func GetAnnotateTimestamp() int64              { return 0 }
func GetAnnotatorTimestamp() int64             { return 0 }
