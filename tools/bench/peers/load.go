// Load generator for the comparison systems, equivalent to the one in bench-node.ts. It reads load
// requests from standard input and prints the results as JSON lines.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"sync"
	"time"
)

// Approximate size of a Greenwave command that contains a plan for three intersections.
const commandBytes = 256

type loadResult struct {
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

var outputMutex sync.Mutex

func printReport(report interface{}) {
	outputMutex.Lock()
	defer outputMutex.Unlock()
	check(json.NewEncoder(os.Stdout).Encode(report))
}

func elapsedMs(since time.Time) float64 { return float64(time.Since(since)) / 1e6 }

// Keeps `inFlight` commands outstanding until `count` commands are committed.
func load(commit func() error, count, inFlight int) loadResult {
	latencies := make([]float64, count)
	indexes := make(chan int, count)
	for index := range latencies {
		indexes <- index
	}
	close(indexes)
	var clients sync.WaitGroup
	startTime := time.Now()
	for client := 0; client < inFlight; client++ {
		clients.Add(1)
		go func() {
			defer clients.Done()
			for index := range indexes {
				proposedAt := time.Now()
				check(commit())
				latencies[index] = elapsedMs(proposedAt)
			}
		}()
	}
	clients.Wait()
	return loadResult{"loaded", elapsedMs(startTime) / 1000, latencies}
}

// Runs one load for each input line of the form `count inFlight`, until standard input is closed.
func serveLoadRequests(commit func() error) {
	requests := bufio.NewScanner(os.Stdin)
	for requests.Scan() {
		var count, inFlight int
		_, err := fmt.Sscan(requests.Text(), &count, &inFlight)
		check(err)
		printReport(load(commit, count, inFlight))
	}
}
