using System.Diagnostics;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;
using Keelson.Bench.Load.Transport;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Bench.Load.Driving;

/// <summary>Drives one workload against one server and samples both sides of a timed window.</summary>
internal static class Session
{
    // /proc counts CPU in hundredths of a second: below one second a hundredth is more than a percent.
    private const double CpuSecondsMin = 1;
    private const double ExtensionSecondsMax = 60;

    // Calls that straddle the window's start or end are counted imprecisely, which matters when there are few.
    private const long OperationsMin = 100;
    // An occasional timeout is reported, but a server that keeps refusing calls is not measured.
    private const int FailedCallsMax = 20;
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);
    private static readonly Shape LoadShape = new(2, 8);
    private static readonly Shape FillShape = new(4, 64);
    private static readonly Shape WarmUpShape = new(4, 16);

    public static Measurement Measure(Target server, IWorkload workload, SessionOptions options) =>
        Measure(server, workload, options, during: null);

    /// <summary>As above; <paramref name="during"/> runs when the window opens, beside the load.</summary>
    public static Measurement Measure(
        Target server, IWorkload workload, SessionOptions options, Action? during)
    {
        using Driver driver = new(Drive(server, options), workload);
        driver.Start();
        WarmUp(driver, options);

        // A scrape costs the server some CPU, so it happens outside the measured window.
        CounterSample countedBefore = CounterSample.Take(server);
        ProcessSample[] before = Sample(server);
        ProcessSample clientBefore = ProcessSample.Take(Environment.ProcessId);
        var switchesBefore = ThreadSwitches.Take(server.Processes);
        double machineBefore = ProcessSample.MachineCpuSeconds();
        long operationsBefore = driver.Completed;
        driver.Record();
        during?.Invoke();
        (ProcessSample[] after, long completed) = WaitForWindow(server, driver, options, before);
        (long wakeUps, long switches) = ThreadSwitches.Take(server.Processes).Since(switchesBefore);
        double machineSeconds = ProcessSample.MachineCpuSeconds() - machineBefore;
        double clientSeconds = ProcessSample.Take(Environment.ProcessId).CpuSeconds - clientBefore.CpuSeconds;
        CounterSample countedAfter = CounterSample.Take(server);
        long operations = completed - operationsBefore;
        driver.StopRecording();
        double? systemCalls = options.CountsSystemCalls ? CountSystemCalls(server, driver) : null;
        driver.Stop();
        if (operations == 0)
        {
            throw new IOException($"{server.Name} answered nothing within the window");
        }

        Measurement own = Summarize(before, after, operations, driver.Latencies);
        double othersSeconds = server.Processes.Any() ? machineSeconds - own.CpuSeconds - clientSeconds : 0;
        return own with
        {
            ClientCpuSeconds = clientSeconds,
            OthersShare = Math.Max(0, othersSeconds / (own.Seconds * Environment.ProcessorCount)),
            LogSyncsPerOperation = (countedAfter.LogSyncs - countedBefore.LogSyncs) / operations,
            CommitsPerOperation = (countedAfter.Commits - countedBefore.Commits) / operations,
            DeviceBytesPerOperation = (countedAfter.DeviceBytes - countedBefore.DeviceBytes) / (double)operations,
            SystemCallsPerOperation = systemCalls,
            WakeUpsPerOperation = wakeUps / (double)operations,
            SwitchesPerOperation = switches / (double)operations,
            LeaderChanges = countedAfter.LeaderChanges - countedBefore.LeaderChanges,
            FailedCalls = driver.FailedCalls.Count,
            FirstFailure = driver.FailedCalls.First,
        };
    }

    /// <summary>
    /// With few calls in flight the JIT would need minutes to optimize a .NET server, so it first gets many concurrent
    /// calls. Returns options with a short remaining warm-up for the actual shape.
    /// </summary>
    public static SessionOptions WarmUp(Target server, WorkloadPlan plan, SessionOptions options)
    {
        if (plan.Shape.Slots >= WarmUpShape.Slots)
        {
            return options;
        }

        SessionOptions saturated = options with { Shape = WarmUpShape, Rate = 0 };
        using Driver driver = new(Drive(server, saturated), (plan with { Shape = WarmUpShape }).Make());
        driver.Start();
        WarmUp(driver, saturated);
        driver.Stop();
        return options with { WarmUpSeconds = Math.Min(options.WarmUpSeconds, 1) };
    }

    /// <summary>
    /// Durable writes per operation, counted by tracing the one server; null where tracing is not possible.
    /// </summary>
    public static double? CountSyncs(Target server, IWorkload workload, SessionOptions options)
    {
        using Driver driver = new(Drive(server, options), workload);
        driver.Start();
        WarmUp(driver, options);
        using SyncTrace? trace = SyncTrace.TryAttach(server.Members[0].Process);
        if (trace is null)
        {
            driver.Stop();
            return null;
        }

        long before = driver.Completed;
        Thread.Sleep(TimeSpan.FromSeconds(options.Seconds));
        long operations = driver.Completed - before;
        long syncs = trace.Stop();
        driver.Stop();
        return operations == 0 ? null : syncs / (double)operations;
    }

    /// <summary>Runs a workload to its end; every call must succeed.</summary>
    public static void Complete(Target server, IWorkload workload, Shape shape, long calls)
    {
        DriverOptions options = new() { Target = server, Shape = shape, Calls = calls };
        using Driver driver = new(options, workload);
        driver.Start();
        driver.Join();
    }

    /// <summary>One call; its reply.</summary>
    public static byte[] Call(Target server, RpcMethod method, byte[] request)
    {
        SingleCall call = new(method, request);
        Complete(server, call, new Shape(1, 1), 1);
        return call.Reply;
    }

    /// <summary>
    /// Fills the key space, with the keys on a lease if one is given, and grants leases where the workload needs them.
    /// </summary>
    public static void Prepare(Target server, WorkloadPlan plan, long lease = 0)
    {
        if (plan.IsSubset)
        {
            Complete(
                server, new TxnWorkload(plan.MakeKeys(), LoadShape.Slots) { IsFilling = true }, LoadShape, plan.Keys);
            return;
        }

        if (lease == 0)
        {
            // etcd keeps its log in memory until a number of entries, so large transactions would inflate it.
            Complete(server, new PutWorkload(plan.MakeKeys(), KeyOrder.Ascending), FillShape, plan.Keys);
        }
        else
        {
            BatchPutWorkload load = new(plan.MakeKeys()) { Lease = lease };
            Complete(server, load, LoadShape, load.Calls);
        }

        if (plan.NeedsLeases)
        {
            LeaseWorkload grants = new(grant: true) { FirstLease = plan.FirstLease };
            Complete(server, grants, LoadShape, plan.Shape.Slots);
        }
    }

    /// <summary>The store's revision; fails unless the server has exactly these keys.</summary>
    public static long Verify(Target server, KeySpace keys)
    {
        ListWorkload count = new(keys, 0, 1);
        Complete(server, count, new Shape(1, 1), 1);
        return count.LastRevision;
    }

    private static DriverOptions Drive(Target server, SessionOptions options) =>
        new()
        {
            Target = server,
            Shape = options.Shape,
            Client = options.Client,
            Rate = options.Rate,
            FailedCallsMax = FailedCallsMax,
        };

    /// <summary>Outside the timed window, since counting slows each call a little.</summary>
    private static double? CountSystemCalls(Target server, Driver driver)
    {
        (long began, long before) = (Stopwatch.GetTimestamp(), driver.Completed);
        double? callsPerSecond = SystemCallRate.TryMeasure(server.Processes);
        long operations = driver.Completed - before;
        return operations == 0 ? null : callsPerSecond * Stopwatch.GetElapsedTime(began).TotalSeconds / operations;
    }

    private static ProcessSample[] Sample(Target server) =>
    [
        .. server.Members.Select(member =>
            member.Process > 0 ? ProcessSample.Take(member.Process) : ProcessSample.Of(server.Scrape(member.EndPoint))),
    ];

    private static void WarmUp(Driver driver, SessionOptions options)
    {
        long began = Stopwatch.GetTimestamp();
        while (driver.Completed < options.WarmUpOperations
            && Stopwatch.GetElapsedTime(began).TotalSeconds < options.WarmUpSeconds)
        {
            Thread.Sleep(Step);
            ThrowIfOver(driver);
        }
    }

    private static (ProcessSample[] Samples, long Completed) WaitForWindow(
        Target server, Driver driver, SessionOptions options, ProcessSample[] before)
    {
        double cpuSecondsBefore = before.Sum(sample => sample.CpuSeconds);
        long start = driver.Completed;
        while (true)
        {
            Thread.Sleep(Step);
            ThrowIfOver(driver);
            // Sampling allocates, and the pauses of this process's collector would count as the server's latency.
            if (Stopwatch.GetElapsedTime(before[^1].Timestamp).TotalSeconds < options.Seconds)
            {
                continue;
            }

            ProcessSample[] now = Sample(server);
            double seconds = Stopwatch.GetElapsedTime(before[0].Timestamp, now[0].Timestamp).TotalSeconds;
            long completed = driver.Completed;
            bool enough = now.Sum(sample => sample.CpuSeconds) - cpuSecondsBefore >= CpuSecondsMin
                && completed - start >= OperationsMin;
            if (enough || options.IsPunctual || seconds >= options.Seconds + ExtensionSecondsMax)
            {
                return (now, completed);
            }
        }
    }

    private static void ThrowIfOver(Driver driver)
    {
        if (!driver.IsRunning)
        {
            driver.ThrowIfFailed();
            throw new InvalidOperationException("the driver ended before its window");
        }
    }

    private static Measurement Summarize(
        ProcessSample[] ofMembersBefore, ProcessSample[] ofMembersAfter, long operations, Histogram latencies)
    {
        ProcessSample before = ProcessSample.Sum(ofMembersBefore);
        ProcessSample after = ProcessSample.Sum(ofMembersAfter);
        return new Measurement
        {
            Seconds = Stopwatch.GetElapsedTime(before.Timestamp, after.Timestamp).TotalSeconds,
            Operations = operations,
            CpuSeconds = after.CpuSeconds - before.CpuSeconds,
            SystemSeconds = after.SystemSeconds - before.SystemSeconds,
            CpuSecondsOfMembers =
                [.. ofMembersAfter.Zip(ofMembersBefore, (late, early) => late.CpuSeconds - early.CpuSeconds)],
            P50Micros = latencies.Percentile(50) / 1e3,
            P99Micros = latencies.Percentile(99) / 1e3,
            P999Micros = latencies.Percentile(99.9) / 1e3,
            MaxMicros = latencies.Max / 1e3,
            ClientCpuSeconds = 0,
            WrittenBytesPerOperation = (after.WrittenBytes - before.WrittenBytes) / (double)operations,
            AnonymousMegabytes = after.AnonymousBytes / 1e6,
        };
    }
}
