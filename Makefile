# `make` alone lists the targets. The scripts are in eng/.
.DEFAULT_GOAL := help
.PHONY: run cluster masters build package unit check lint test format compare-kinds help fuzz compare simulate chaos
.PHONY: chaos-masters chaos-apps overload mutants test-memory test-connections bench bench-full bench-go
.PHONY: bench-cluster bench-raft bench-embedded bench-remote bench-micro bench-api bench-scheduler bench-network
.PHONY: bench-disks bench-sets bench-masters bench-definitions bench-history bench-scale bench-start profile test-all docs
.PHONY: bench-arbiter

##@ Build and run

run: ## Run a one-machine cluster with its data in ./data
## RUNTIME=socket (none simulates nodes) KEEP_PODS=1
	@RUNTIME="$(RUNTIME)" KEEP_PODS="$(KEEP_PODS)" exec eng/run.sh

cluster: ## Run three store members on loopback with their data in ./data/cluster
	@exec eng/cluster.sh

masters: ## Run three masters and kill the leader during a rollout (needs root)
## NODES=2
	@eng/masters.sh rollout --nodes "$(or $(NODES),2)"

build: ## Build the native executable in out/keelson
## PLATFORM=linux-arm64
	@PLATFORM="$(PLATFORM)" eng/build.sh

package: ## Build NuGet packages, a .deb, a tarball and an image in out/package
## PLATFORM=linux-arm64
	@PLATFORM="$(PLATFORM)" eng/package.sh

docs: ## Write the libraries' API reference into out/docs
	@eng/docs.sh

##@ Develop

unit: ## Build and run one test suite, or its tests whose names contain a word
## SUITE=Controllers ONLY=word
	@eng/unit.sh "$(SUITE)" "$(ONLY)"

test: ## Run the tests that need only the .NET SDK (under ten minutes)
	@eng/test.sh

test-all: ## Run all tests and the linters (needs Debian and root)
## PART=basic,lint,system,slow,simulation,portable,wine,native,packages
	@eng/test.sh "$(or $(PART),all)"

check: ## Check the formatting of uncommitted files, then run `make test`
	@eng/check.sh

lint: ## Check the formatting and run the analyzers
	@eng/lint.sh

format: ## Format the sources
	@eng/format.sh

compare-kinds: ## Show what another Kubernetes version changes in the API
## SWAGGER=path/to/swagger.json
	@eng/compare-kinds.sh $(SWAGGER)

help: ## Show this list
	@awk -f eng/help.awk $(MAKEFILE_LIST)

##@ Long tests

fuzz: ## Fuzz the parsers, continuing from the last run
## SECONDS=60 TARGET=name SEED=n
	@eng/fuzz.sh "$(or $(SECONDS),60)" "$(TARGET)" "$(SEED)"

compare: ## Compare with kube-apiserver under random requests
## SECONDS=60 SEED=n ONLY=pods,custom SHRINK=300 CASES=file KUBE_APISERVER=path
## SWEEP=1 (each field in turn instead; takes ten minutes)
## RELEASE=path (an earlier program instead: what is refused after an upgrade)
	@eng/compare.sh --seconds "$(or $(SECONDS),60)" --only "$(ONLY)" --cases "$(CASES)" \
		--shrink "$(or $(SHRINK),300)" \
		$(if $(SEED),--seed "$(SEED)") $(if $(SWEEP),--sweep)

simulate: ## Simulate clusters in virtual time, continuing from the last run
## SECONDS=60 KIND=name SEED=n WORKERS=n
	@eng/simulate.sh "$(or $(SECONDS),60)" "$(KIND)" "$(SEED)" "$(WORKERS)"

chaos: ## Break store members, their links and their disks, and check the clients' results
## SECONDS=60 SEED=n SERVER=path
	@eng/chaos.sh "$(or $(SECONDS),60)" "$(SEED)" "$(SERVER)"

chaos-masters: ## Do the same to masters and nodes, with an HTML report (needs root)
## SECONDS=300 SEED=n NODES=3
	@eng/masters.sh masters --seconds "$(or $(SECONDS),300)" --nodes "$(or $(NODES),3)" $(if $(SEED),--seed "$(SEED)")

chaos-apps: ## Run applications through a full disk, a drain and a restore (needs root)
	@eng/applications.sh

overload: ## Overload a store cluster with thousands of clients
## SECONDS=60 SERVER=path
	@eng/chaos.sh "$(or $(SECONDS),60)" "" "$(SERVER)" --overload --clients 3072

mutants: ## Break one Raft rule at a time and check that a test fails
## ONLY=word
	@eng/mutants.sh "$(ONLY)"

test-memory: ## Test a store with more data than its 128 MiB of memory
## FACTOR=8
	@eng/test-memory.sh "$(or $(FACTOR),8)"

test-connections: ## Test a store with thousands of watch connections
## CONNECTIONS=3000 STREAMS=4
	@eng/test-connections.sh "$(or $(CONNECTIONS),3000)" "$(or $(STREAMS),4)"

##@ Store benchmarks

bench: ## Compare put, get and transaction with etcd
## ROUNDS=5 SECONDS=5 ONLY=word
	@eng/bench.sh quick "$(or $(ROUNDS),5)" "$(or $(SECONDS),5)" "$(ONLY)"

bench-full: ## Compare all workloads with etcd (takes hours)
## ROUNDS=5 SECONDS=5 ONLY=word
	@eng/bench.sh full "$(or $(ROUNDS),5)" "$(or $(SECONDS),5)" "$(ONLY)"

bench-go: ## Compare with etcd under the traffic of its Go client
## ROUNDS=5 SECONDS=5 ONLY=word
	@eng/bench.sh go "$(or $(ROUNDS),5)" "$(or $(SECONDS),5)" "$(ONLY)"

bench-cluster: ## Compare three members with etcd: writes, reads, failover, catch-up
## ROUNDS=5 SECONDS=5 ONLY=word
	@eng/bench.sh cluster "$(or $(ROUNDS),5)" "$(or $(SECONDS),5)" "$(ONLY)"

bench-raft: ## Compare replication with DotNext.Net.Cluster
## ROUNDS=5 SECONDS=5 ONLY=word
	@eng/bench.sh raft "$(or $(ROUNDS),5)" "$(or $(SECONDS),5)" "$(ONLY)"

bench-embedded: ## Compare the embedded store with SQLite, LiteDB and RocksDB
## ROUNDS=5 CASE=word
	@ROUNDS="$(or $(ROUNDS),5)" eng/bench-embedded.sh $(CASE)

bench-remote: ## Compare the remote store's client with dotnet-etcd
## ROUNDS=5
	@eng/bench-remote.sh "$(or $(ROUNDS),5)"

bench-micro: ## Run the microbenchmarks
## ONLY=word
	@eng/bench-micro.sh $(ONLY)

##@ Kubernetes benchmarks

bench-api: ## Measure the cost of API requests
## ROUNDS=1 CASE=name (or all) STORE=etcd KUBE_APISERVER=path
## OWNERS=no (without managedFields)
	@STORE="$(STORE)" ROUNDS="$(or $(ROUNDS),1)" eng/bench-api.sh $(CASE)

bench-scale: ## Measure a whole control plane under many nodes and pods
## NODES=100,1000 PODS=3000 MODE=kubelet,agent KUBERNETES=folder
## IDLE=20 STEADY=20 CHURN=0 MASTERS=1 RESTART=1 DEADLINE=1800
## SERVER=path RESULTS=folder
	@eng/bench-scale.sh

profile: ## Profile the native executable under that load (needs perf)
## NODES=1000 PHASE=start, and the variables of bench-scale
	@eng/profile.sh

bench-start: ## Measure how soon a test control plane serves
## ROUNDS=5 KUBERNETES=folder SERVER=path
	@eng/bench-start.sh "$(or $(ROUNDS),5)" $(KUBERNETES)

bench-scheduler: ## Measure scheduling throughput
## NODES=5000 CASE=name
	@eng/bench-scheduler.sh "$(or $(NODES),5000)" $(CASE)

bench-network: build ## Measure how soon Services become reachable (needs root)
## SERVICES=10000 KUBE_PROXY=path
	@eng/bench-network.sh "$(or $(SERVICES),10000)"

bench-sets: build ## Measure StatefulSets, DaemonSets and idle load on simulated nodes
## NODES=1000
	@eng/bench-sets.sh "$(or $(NODES),1000)"

bench-disks: ## Compare with etcd what each fault of a disk costs (needs root)
## MIB=1024
	@eng/peers.sh
	@eng/chaos.sh "" "" "" --measure-disks "$(or $(MIB),1024)"
	@eng/chaos.sh "" "" .peers/bin/etcd --measure-disks "$(or $(MIB),1024)"

bench-arbiter: ## Measure two masters with a distant arbiter (needs root)
## ROUNDS=5
	@eng/masters.sh arbiter --rounds "$(or $(ROUNDS),5)"

bench-masters: ## Measure joining and master failover (needs root)
## ROUNDS=5 NODES=3
	@eng/masters.sh failover --rounds "$(or $(ROUNDS),5)" --nodes "$(or $(NODES),3)"

bench-definitions: build ## Measure memory and discovery with many CustomResourceDefinitions
## COUNT=1000
	@eng/bench-definitions.sh "$(or $(COUNT),1000)"

bench-history: build ## Measure writes with and without the history, and reads as it grows
## COUNT=10000
	@eng/bench-history.sh "$(or $(COUNT),10000)"
