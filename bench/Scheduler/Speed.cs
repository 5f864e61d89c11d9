namespace Keelson.Bench.Scheduler;

/// <param name="PodsPerSecond">From the first creation to the last binding seen by a watch.</param>
/// <param name="ProcessorPerPod">In µs: API server, store, scheduler and the client that creates the pods.</param>
internal readonly record struct Speed(double PodsPerSecond, double ProcessorPerPod);
