# What people and scripts call. `make` alone lists the targets; the work is in eng/.
.DEFAULT_GOAL := help
.PHONY: help build run check test test-memory test-connections format fuzz simulate chaos chaos-masters chaos-apps masters bench-masters overload mutants cluster bench bench-full bench-go bench-cluster bench-raft bench-micro bench-scheduler bench-network bench-sets bench-definitions bench-embedded bench-api package compare-kinds

help: ## list these targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-16s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

build: ## build the program, one native file, in out/keelson; PLATFORM=linux-arm64 for another kind of machine
	@PLATFORM="$(PLATFORM)" eng/build.sh

run: build ## build, then run everything in one process with its data in ./data; RUNTIME=none for simulated nodes
	@RUNTIME="$(RUNTIME)" KEEP_PODS="$(KEEP_PODS)" exec eng/run.sh

cluster: build ## build, then three members on loopback with their data in ./data/cluster and a line that says how they are
	@exec eng/cluster.sh

masters: ## three masters in network namespaces, and a rollout that goes on while the leading one is killed; as root
	@eng/masters.sh rollout --nodes "$(or $(NODES),2)"

check: ## the quick gate: format of changed files, build, unit and architecture tests
	@eng/check.sh

test: ## everything; sets up what it needs; last line: N passed, N failed, N skipped
	@eng/test.sh

test-memory: ## the larger-than-memory test with FACTOR=n (8) times its data, under the same 128 MiB
	@eng/test-memory.sh "$(or $(FACTOR),8)"

test-connections: ## the test of many connections with CONNECTIONS=n (3000) of STREAMS=n (4) watch streams each
	@eng/test-connections.sh "$(or $(CONNECTIONS),3000)" "$(or $(STREAMS),4)"

fuzz: ## mutated bytes into every parser; SECONDS=n TARGET=name, SEED=n for one input; goes on where it stopped
	@eng/fuzz.sh "$(or $(SECONDS),60)" "$(TARGET)" "$(SEED)"

simulate: ## nodes and clusters in virtual time, on all cores; SECONDS=n KIND=cluster WORKERS=n, SEED=n for one; goes on
	@eng/simulate.sh "$(or $(SECONDS),60)" "$(KIND)" "$(SEED)" "$(WORKERS)"

chaos: ## kills, pauses and cuts off members of a real cluster, and checks what clients saw; SECONDS=n SEED=n SERVER=program
	@eng/chaos.sh "$(or $(SECONDS),60)" "$(SEED)" "$(SERVER)"

chaos-masters: ## the same for three masters and their nodes, with a report in HTML; as root; SECONDS=n SEED=n NODES=n
	@eng/masters.sh masters --seconds "$(or $(SECONDS),300)" --nodes "$(or $(NODES),3)" $(if $(SEED),--seed "$(SEED)")

chaos-apps: ## nginx and PostgreSQL under Patroni through a full disk, a drain and a restore; as root
	@eng/applications.sh

overload: ## thousands of clients against a real cluster: others must still be served, and nothing lost; SECONDS=n SERVER=program
	@eng/chaos.sh "$(or $(SECONDS),60)" "" "$(SERVER)" --overload --clients 3072

mutants: ## breaks the rules of consensus one at a time: a test must notice each; ONLY=word for some of them
	@eng/mutants.sh "$(ONLY)"

format: ## rewrite the sources to the house format
	@eng/format.sh

bench: ## side by side with etcd: put, get and transaction at 4 connections x 16 in flight; ROUNDS=n SECONDS=n
	@eng/bench.sh quick "$(or $(ROUNDS),5)" "$(or $(SECONDS),5)" "$(ONLY)"

bench-full: ## side by side with etcd: everything that there is; ONLY=word for some parts; hours
	@eng/bench.sh full "$(or $(ROUNDS),5)" "$(or $(SECONDS),5)" "$(ONLY)"

bench-go: ## side by side with etcd, sending what its Go client sends; system calls and wake-ups per operation
	@eng/bench.sh go "$(or $(ROUNDS),5)" "$(or $(SECONDS),5)" "$(ONLY)"

bench-cluster: ## three members beside three of etcd: puts, follower reads, failover, hand-over, catch-up
	@eng/bench.sh cluster "$(or $(ROUNDS),5)" "$(or $(SECONDS),5)" "$(ONLY)"

bench-raft: ## three members beside three that replicate with DotNext.Net.Cluster: puts, failover
	@eng/bench.sh raft "$(or $(ROUNDS),5)" "$(or $(SECONDS),5)" "$(ONLY)"

bench-micro: ## nanoseconds and bytes of single parts, and of our log beside FASTER's; ONLY=word for some of them
	@eng/bench-micro.sh $(ONLY)

bench-scheduler: ## pods a second that get one of 5,000 nodes; NODES=n, CASE=name for some
	@eng/bench-scheduler.sh "$(or $(NODES),5000)" $(CASE)

bench-network: build ## how soon services work on a node, as root; SERVICES=n, KUBE_PROXY=path to measure that too
	@eng/bench-network.sh "$(or $(SERVICES),10000)"

bench-sets: build ## 1,000 StatefulSets and 100 DaemonSets on 1,000 simulated nodes, and an idle cluster; NODES=n
	@eng/bench-sets.sh "$(or $(NODES),1000)"

bench-masters: ## how long joining takes, and the loss of the leading master; as root; ROUNDS=n NODES=n
	@eng/masters.sh failover --rounds "$(or $(ROUNDS),5)" --nodes "$(or $(NODES),3)"

bench-definitions: build ## memory and discovery with 1,000 custom resource definitions; COUNT=n
	@eng/bench-definitions.sh "$(or $(COUNT),1000)"

bench-embedded: ## the store inside a program beside SQLite, LiteDB and RocksDB; CASE=word for some cases, ROUNDS=n
	@ROUNDS="$(or $(ROUNDS),5)" eng/bench-embedded.sh $(CASE)

bench-api: ## what requests cost the API server, beside its goals; CASE=name for some, CASE=all for long ones too, ROUNDS=n, STORE=etcd over a real etcd, KUBE_APISERVER=path in turns with that, OWNERS=no without managedFields
	@STORE="$(STORE)" ROUNDS="$(or $(ROUNDS),1)" eng/bench-api.sh $(CASE)

package: ## NuGet packages and the program in out/package
	@PLATFORM="$(PLATFORM)" eng/package.sh

compare-kinds: ## what another Kubernetes version changes in our kinds; SWAGGER=path of its api/openapi-spec/swagger.json
	@eng/compare-kinds.sh $(SWAGGER)
