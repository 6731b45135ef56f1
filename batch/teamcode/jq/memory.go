package jq

import (
	"fmt"
	"math/big"
	"reflect"
	"runtime/metrics"

	"reprise.dev/reprise/batch/base/nesting"
)

// Neither Go nor gojq counts the memory of one computation. So during a slow input the interpreter is weighed whenever
// the process has allocated half of maxMemory: what other goroutines allocate causes a weighing, never a failure.
const (
	maxMemory = 64 << 20
	// inputShare is how many times its input a program may hold on top of maxMemory.
	inputShare = 3
)

var errMemory = fmt.Errorf("stopped at the limit of %d MiB of memory", maxMemory>>20)

// heap returns the bytes that the process has ever allocated, and those that it has not freed.
func heap() (allocated, held uint64) {
	samples := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(samples)
	return samples[0].Value.Uint64(), samples[1].Value.Uint64()
}

// heavy reports whether the interpreter and its outputs exceed the limit.
func (f *feed) heavy() bool {
	held := weigh(reflect.Indirect(reflect.ValueOf(f.interpreter)), reflect.ValueOf(f.values))
	return held > maxMemory && held > maxMemory+inputShare*weigh(reflect.ValueOf(f.input))
}

// weigh estimates the bytes that values reach. What is shared counts once.
func weigh(values ...reflect.Value) int64 {
	s := scale{seen: map[uintptr]int{}}
	for _, v := range values {
		s.add(v, 0)
	}
	return s.bytes
}

type scale struct {
	bytes int64
	seen  map[uintptr]int // counted items of a list or text, by its end: a loop holds many tails of one list
}

// Sizes in Go's runtime, roughly.
const (
	itemBytes   = 16
	objectBytes = 256
	memberBytes = 48
	shortText   = 64 // not worth remembering
)

// unseen returns how many of the n items before an address are not counted yet.
func (s *scale) unseen(end uintptr, n int) int {
	before := s.seen[end]
	s.seen[end] = max(n, before)
	return max(n-before, 0)
}

func (s *scale) add(v reflect.Value, depth int) {
	if depth > 2*nesting.MostLevels {
		s.bytes += maxMemory
		return
	}
	switch v.Kind() {
	case reflect.Interface:
		// Other pointers in an interface are no values of jq, and lead out of the interpreter.
		if v = v.Elem(); v.Kind() != reflect.Pointer || v.Type() == reflect.TypeFor[*big.Int]() {
			s.add(v, depth)
		}
	case reflect.Pointer:
		s.add(v.Elem(), depth+1)
	case reflect.Struct:
		for i := range v.NumField() {
			s.add(v.Field(i), depth)
		}
	case reflect.String:
		n := v.Len()
		if n > shortText {
			n = s.unseen(v.Pointer()+uintptr(n)-1, n)
		}
		s.bytes += int64(n)
	case reflect.Slice:
		size := v.Type().Elem().Size()
		for i := range s.unseen(v.Pointer()+uintptr(v.Len())*size-1, v.Len()) {
			s.bytes += int64(size)
			s.add(v.Index(i), depth+1)
		}
	case reflect.Map:
		if s.unseen(v.Pointer(), 1) == 0 {
			return
		}
		s.bytes += objectBytes + int64(v.Len())*memberBytes
		for members := v.MapRange(); members.Next(); {
			s.add(members.Key(), depth)
			s.add(members.Value(), depth+1)
		}
	}
}
