// These tests mostly wait: for processes to start, leases to end, leaders to be elected. Each has servers of its own.
// Those that start several machines on the .NET runtime run alone, because they would starve the other suites.
[assembly: Parallelizable(ParallelScope.Fixtures)]
[assembly: LevelOfParallelism(3)]
