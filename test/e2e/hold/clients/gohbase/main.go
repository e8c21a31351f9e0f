// Makes one call of gohbase for each line of its input, side by side, and answers as plain-client.rb does.
// Its arguments are the ZooKeeper quorum and the family.
package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/sirupsen/logrus"
	"github.com/tsuna/gohbase"
	"github.com/tsuna/gohbase/hrpc"
)

const callTimeout = 3 * time.Minute

var (
	client      = gohbase.NewClient(os.Args[1])
	family      = os.Args[2]
	column      = hrpc.Families(map[string][]string{family: {"q"}})
	openScanner hrpc.Scanner
	lookUps     lookUpCounter
)

// gohbase has no metrics, but it logs each answer of hbase:meta.
type lookUpCounter struct{ atomic.Int64 }

func (*lookUpCounter) Levels() []logrus.Level { return logrus.AllLevels }

func (counter *lookUpCounter) Fire(entry *logrus.Entry) error {
	if entry.Message == "looked up a region" {
		counter.Add(1)
	}
	return nil
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func readRest(scanner hrpc.Scanner) string {
	var cells []string
	for row, err := scanner.Next(); err != io.EOF; row, err = scanner.Next() {
		cell := must(row, err).Cells[0]
		cells = append(cells, fmt.Sprintf("%s=%s", cell.Row, cell.Value))
	}
	return strings.Join(cells, " ")
}

func call(ctx context.Context, name string, args []string) any {
	switch name {
	case "within":
		limited, cancel := context.WithTimeout(ctx, must(time.ParseDuration(args[0])))
		defer cancel()
		return call(limited, args[1], args[2:])
	case "put":
		values := map[string]map[string][]byte{family: {"q": []byte(args[2])}}
		must(client.Put(must(hrpc.NewPutStr(ctx, args[0], args[1], values))))
		return ""
	case "get":
		for _, cell := range must(client.Get(must(hrpc.NewGetStr(ctx, args[0], args[1], column)))).Cells {
			return string(cell.Value)
		}
		return ""
	case "increment":
		return must(client.Increment(must(hrpc.NewIncStrSingle(ctx, args[0], args[1], family, "count", 1))))
	case "scan":
		return readRest(client.Scan(must(hrpc.NewScanStr(ctx, args[0], column))))
	case "begin-scan":
		openScanner = client.Scan(must(hrpc.NewScanStr(context.Background(), args[0], hrpc.NumberOfRows(1))))
		return string(must(openScanner.Next()).Cells[0].Row)
	case "continue-scan":
		return readRest(openScanner)
	case "look-ups":
		return lookUps.Load()
	}
	panic("There is no call " + name)
}

func answer(words []string) {
	defer func() {
		if failure := recover(); failure != nil {
			fmt.Printf("ERROR %s %q\n", words[0], failure)
		}
	}()
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	fmt.Printf("ANSWER %s %v\n", words[0], call(ctx, words[1], words[2:]))
}

func main() {
	logrus.SetLevel(logrus.DebugLevel)
	logrus.SetOutput(io.Discard)
	logrus.AddHook(&lookUps)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		go answer(strings.Fields(lines.Text()))
	}
}
