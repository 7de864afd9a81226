// Puts a system under load as bench-node.ts does with Greenwave: it obeys orders that come by
// standard input, and prints what it measures as JSON lines.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"sync"
	"time"
)

// A command of Greenwave, a plan of three intersections, has about this size.
const commandBytes = 256

type loaded struct {
	Kind        string    `json:"kind"`
	Seconds     float64   `json:"seconds"`
	LatenciesMs []float64 `json:"latenciesMs"`
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

var printing sync.Mutex

func tell(report interface{}) {
	printing.Lock()
	defer printing.Unlock()
	check(json.NewEncoder(os.Stdout).Encode(report))
}

func milliseconds(since time.Time) float64 { return float64(time.Since(since)) / 1e6 }

// Keeps `inFlight` commands under way until `count` are committed.
func load(commit func() error, count, inFlight int) loaded {
	latencies := make([]float64, count)
	places := make(chan int, count)
	for place := range latencies {
		places <- place
	}
	close(places)
	var clients sync.WaitGroup
	begun := time.Now()
	for client := 0; client < inFlight; client++ {
		clients.Add(1)
		go func() {
			defer clients.Done()
			for place := range places {
				asked := time.Now()
				check(commit())
				latencies[place] = milliseconds(asked)
			}
		}()
	}
	clients.Wait()
	return loaded{"loaded", milliseconds(begun) / 1000, latencies}
}

// Obeys orders of two numbers, `count` and `inFlight`, until the benchmark is gone.
func obey(commit func() error) {
	orders := bufio.NewScanner(os.Stdin)
	for orders.Scan() {
		var count, inFlight int
		_, err := fmt.Sscan(orders.Text(), &count, &inFlight)
		check(err)
		tell(load(commit, count, inFlight))
	}
}
