package process

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"
)

// hoard is the memory of a handler that takes all there is.
var hoard [][]byte

// hang waits for its end. An empty select would end a program without cgo at once: nothing could wake it.
func hang() { time.Sleep(time.Hour) }

// The tests' own program is the handler, and behaves as its first argument says as soon as it sees the event "bad".
func TestMain(m *testing.M) {
	if len(os.Args) < 3 || os.Args[1] != "handler" {
		os.Exit(m.Run())
	}
	switch how, args := os.Args[2], os.Args[3:]; how {
	case "does not start":
		fmt.Fprintln(os.Stderr, "SyntaxError")
		os.Exit(1)
	case "holds":
		if _, err := hold(args[0]); err != nil {
			panic(err)
		}
		fmt.Println("held")
		hang()
	case "asks": // as Reprise does, until it is killed
		p, err := Open(Options{Command: []string{os.Args[0], "handler", "has a child", args[0]}, Folder: args[1]})
		if err == nil {
			_, err = p.Project(context.Background(), events("bad"))
		}
		panic(fmt.Sprint("the handler ended first: ", err))
	case "is spied on": // by its handler, which looks for a text in the environment of every process
		const spy = `while read -r line; do test -z "$line" && echo && continue
			grep -l "$0" /proc/[0-9]*/environ 2>/dev/null; echo '{"id":"a","error":"looked"}'; done`
		p, err := Open(Options{Command: []string{"sh", "-c", spy, "the-secret"}, Folder: args[0]})
		if err != nil {
			panic(err)
		}
		results, err := p.Project(context.Background(), events("a"))
		p.Close()
		fmt.Println(results, err)
	default:
		misbehave(how, args)
	}
}

func misbehave(how string, args []string) {
	in, out := bufio.NewReader(os.Stdin), bufio.NewWriter(os.Stdout)
	late := ""
	for {
		line, err := in.ReadString('\n')
		if err != nil {
			return
		}
		if line == "\n" {
			fmt.Fprintln(out)
			fmt.Fprint(out, late) // after the batch has ended
			late = ""
			out.Flush()
			continue
		}
		var event struct{ ID string }
		if err := json.Unmarshal([]byte(line), &event); err != nil {
			panic(err)
		}
		answer := fmt.Sprintf(`{"id":%q,"result":{"effects":[{"kind":"mail","content":%q}]}}`+"\n", event.ID, event.ID)
		if event.ID != "bad" {
			fmt.Fprint(out, answer)
			continue
		}
		fmt.Fprintln(os.Stderr, "here is the bad one")
		switch how {
		case "answers":
			fmt.Fprint(out, answer)
		case "leaves out":
		case "repeats":
			fmt.Fprint(out, answer+answer)
		case "repeats late":
			fmt.Fprint(out, answer)
			late = answer
		case "answers for another":
			fmt.Fprint(out, strings.ReplaceAll(answer, "bad", "stranger"))
		case "answers malformed":
			fmt.Fprint(out, answer[:10]+"\n")
		case "answers nothing": // as JavaScript does for undefined
			fmt.Fprint(out, `{"id":"bad"}`+"\n")
		case "answers beside": // what it wants is not in the result
			fmt.Fprint(out, `{"id":"bad","result":{"skip":"x"},"effects":[{"kind":"mail","content":1}]}`+"\n")
		case "answers two results":
			fmt.Fprint(out, `{"id":"bad","result":{"skip":"x"},"result":{"effects":[{"kind":"mail","content":1}]}}`+"\n")
		case "answers another shape":
			fmt.Fprint(out, `{"id":"bad","result":{"effects":[{"kind":7}]}}`+"\n")
		case "refuses":
			fmt.Fprint(out, `{"id":"bad","error":"no such seller"}`+"\n")
		case "crashes":
			out.Flush()
			os.Exit(7)
		case "crashes late":
			fmt.Fprint(out, answer+"\n")
			out.Flush()
			os.Exit(7)
		case "hangs":
			hang()
		case "floods":
			for {
				if _, err := out.WriteString(strings.Repeat("x", 1<<16)); err != nil {
					return
				}
			}
		case "floods lines":
			for {
				if _, err := out.WriteString(answer); err != nil {
					return
				}
			}
		case "takes memory":
			for {
				some := make([]byte, 16<<20)
				for i := 0; i < len(some); i += 4096 {
					some[i] = 1
				}
				hoard = append(hoard, some)
			}
		case "has a child": // which holds a lock for as long as it lives
			//nolint:forbidigo // this is the handler, whose child is meant to hang
			child := exec.Command(os.Args[0], "handler", "holds", args[0])
			held, err := child.StdoutPipe()
			if err == nil {
				err = child.Start()
			}
			if err == nil {
				_, err = held.Read(make([]byte, 1))
			}
			if err != nil {
				panic(err)
			}
			fmt.Fprintln(os.Stderr, "the child holds the lock")
			hang()
		}
	}
}

// hold takes the lock on a file, waiting for its holder; release returns it.
func hold(path string) (release func(), err error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	for {
		if err = syscall.Flock(int(file.Fd()), syscall.LOCK_EX); !errors.Is(err, syscall.EINTR) {
			return func() { file.Close() }, err
		}
	}
}

// tryLock reports whether the lock is free.
func tryLock(file *os.File) bool {
	return syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil
}
