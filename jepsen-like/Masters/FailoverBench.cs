using Keelson.Base.Tasks;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Clients;
using Keelson.Chaos.Masters.Machines;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Chaos.Masters;

/// <summary>
/// Measures how long clients wait after the loss of the master that leads both the store and the scheduler.
/// </summary>
internal sealed class FailoverBench(Testbed testbed, RunClock clock)
{
    private static readonly TimeSpan AttemptInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(5);

    private readonly Leadership _leadership = new(testbed.Masters);
    private readonly FaultRunner _faults = new(testbed.Servers, testbed.Network, clock);
    private readonly List<(string Figure, double? Seconds)> _samples = [];
    private int _numbers;

    public async Task<bool> RunAsync(int rounds, CancellationToken stopping)
    {
        _samples.AddRange(testbed.JoinTimes.Select(static pair =>
            (pair.Key[0] == 'm' ? "a master joins" : "a node joins", (double?)pair.Value.TotalSeconds)));
        foreach (FaultKind kind in Enumerable.Repeat<FaultKind[]>([FaultKind.Kill, FaultKind.Isolate], rounds)
            .SelectMany(static both => both))
        {
            if (await Polling.SleepAsync(SettleTime, stopping))
            {
                await MeasureAsync(kind);
            }
        }

        clock.Log($"{"seconds",-46}{"count",6}{"least",8}{"median",8}{"most",8}{"failed",8}");
        foreach (IGrouping<string, double?> figure in _samples.GroupBy(sample => sample.Figure, entry => entry.Seconds))
        {
            double[] times = [.. figure.OfType<double>().Order().DefaultIfEmpty(double.NaN)];
            clock.Log(string.Create(
                CultureInfo.InvariantCulture,
                $"{figure.Key,-46}{figure.Count(),6}{times[0],8:0.00}{times[times.Length / 2],8:0.00}{times[^1],8:0.00}"
                + $"{figure.Count(static item => item is null),8}"));
        }

        return true;
    }

    private async Task MeasureAsync(FaultKind kind)
    {
        // Also warms up every master, so that none is measured on its first attempt.
        foreach (MasterMachine master in testbed.Masters)
        {
            await ScheduleAsync(master, WriteAsync(master));
        }

        MasterMachine leader = await _leadership.ColocateAsync(Leadership.Scheduler);
        MasterMachine other = testbed.Masters.Where(master => master != leader).ElementAt(Random.Shared.Next(2));
        var fault = new Fault(kind, [testbed.Masters.ToList().IndexOf(leader)], TimeSpan.Zero, TimeSpan.Zero);
        // Fail at a random point between two heartbeats and two lease renewals.
        await Task.Delay(TimeSpan.FromSeconds(1 + Random.Shared.NextDouble()));
        _faults.Begin(fault);
        TimeSpan began = clock.Now;
        async Task<double?> TimeAsync(Task<bool> step) => await step ? (clock.Now - began).TotalSeconds : null;

        Task<bool> written = WriteAsync(other);
        double?[] times = await Task.WhenAll(
            TimeAsync(written), TimeAsync(WriteOnceAsync(other)), TimeAsync(ScheduleAsync(other, written)));
        string[] figures = ["next answered write", "one write sent at once", "next scheduled pod"];
        _samples.AddRange(figures.Zip(times, (figure, time) => ($"{kind}: {figure}", time)));
        IEnumerable<string> texts = times.Select(
            static time => time?.ToString("0.00 s", CultureInfo.InvariantCulture) ?? "failed");
        clock.Log($"{kind} {leader.Name}, asking {other.Name}: "
            + string.Join(", ", figures.Zip(texts, static (figure, text) => $"{figure} {text}")));
        await _faults.EndAsync(fault);
        began = clock.Now;
        await testbed.WaitForMastersAsync();
        _samples.Add(($"{kind}: from its end until all serve", (clock.Now - began).TotalSeconds));
        await WorkloadUser.RemoveAllAsync(other.Api);
    }

    private ObjectMeta NewName() =>
        new() { Namespace = WorkloadUser.NamespaceName, Name = $"probe-{Interlocked.Increment(ref _numbers)}" };

    private async Task<bool> WriteOnceAsync(MasterMachine master) =>
        await Polling.TryAsync(
            cancellation => master.Api.CreateAsync(new ConfigMap { Metadata = NewName() }, cancellation),
            RequestTimeout) is not null;

    /// <summary>Sends write after write, without waiting for the earlier ones, until one is answered.</summary>
    private async Task<bool> WriteAsync(MasterMachine master)
    {
        var answered = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        async Task TryAsync() => _ = await WriteOnceAsync(master) && answered.TrySetResult(true);

        for (TimeSpan end = clock.Now + RequestTimeout; !answered.Task.IsCompleted && clock.Now < end;)
        {
            _ = TryAsync();
            await answered.Task.WaitAtMost(AttemptInterval, TimeProvider.System);
        }

        return answered.Task.IsCompleted;
    }

    /// <summary>Creates a pod as soon as writes are answered, and waits until it has a node.</summary>
    private async Task<bool> ScheduleAsync(MasterMachine master, Task written)
    {
        await written;
        var pod = new Pod { Metadata = NewName(), Spec = WorkloadUser.TemplateOf("probe").Spec };
        await WorkloadUser.ApplyAsync(master.Api, pod);
        await Polling.UntilAsync("a pod is scheduled", async cancellation =>
            (await master.Api.GetAsync<Pod>(WorkloadUser.NamespaceName, pod.Metadata.Name, cancellation))
                .Spec.NodeName.Length > 0);
        return true;
    }
}
