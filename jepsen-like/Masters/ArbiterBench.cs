using System.Diagnostics;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Machines;
using Keelson.Objects.CoreV1;

namespace Keelson.Chaos.Masters;

/// <summary>Measures what a distant arbiter costs two masters, and how long the loss of either pauses writes.</summary>
internal sealed class ArbiterBench(Testbed testbed, RunClock clock)
{
    private const int Arbiter = 2;
    private const int Calls = 200;
    private const int CallsWhileDown = 5;

    private static readonly TimeSpan Distance = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan AttemptInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>This covers an election that the arbiter wins, and its handover.</summary>
    private static readonly TimeSpan Observation = TimeSpan.FromSeconds(5);

    private readonly List<(string Figure, double Milliseconds)> _samples = [];
    private int _numbers;

    public async Task<bool> RunAsync(int rounds)
    {
        var line = DelayLine.Start(testbed.Network);
        Detour();

        // Near and far take turns, so that other load hits both alike. The first round only warms up.
        for (int round = 0; round <= rounds; round++)
        {
            foreach (TimeSpan delay in (TimeSpan[])[TimeSpan.Zero, Distance])
            {
                line.Delay = delay;
                await TimeCallsAsync($"arbiter {delay.TotalMilliseconds} ms away", testbed.Masters, Calls);
            }

            if (round == 0)
            {
                _samples.Clear();
            }
        }

        for (int round = 0; round < rounds; round++)
        {
            foreach (FaultKind kind in (FaultKind[])[FaultKind.Kill, FaultKind.PowerLoss])
            {
                await LoseMasterAsync(kind, isLeader: true);
                await LoseMasterAsync(kind, isLeader: false);
            }
        }

        Report();
        return true;
    }

    private void Detour()
    {
        for (int master = 0; master < Arbiter; master++)
        {
            testbed.Network.Detour(master, Arbiter);
            testbed.Network.Detour(Arbiter, master);
        }
    }

    private Task<ConfigMap> WriteAsync(MasterMachine master, CancellationToken cancellation) => master.Api.CreateAsync(
        new ConfigMap { Metadata = { Namespace = "default", Name = $"probe-{Interlocked.Increment(ref _numbers)}" } },
        cancellation);

    private async Task TimeCallsAsync(string figure, IReadOnlyList<MasterMachine> masters, int count)
    {
        for (int call = 0; call < count; call++)
        {
            MasterMachine master = masters[call % masters.Count];
            var watch = Stopwatch.StartNew();
            ConfigMap written = await WriteAsync(master, CancellationToken.None);
            _samples.Add(($"write, {figure}", watch.Elapsed.TotalMilliseconds));
            watch.Restart();
            await master.Api.GetAsync<ConfigMap>("default", written.Metadata.Name);
            _samples.Add(($"read, {figure}", watch.Elapsed.TotalMilliseconds));
        }
    }

    private async Task<MasterMachine> WaitForLeaderAsync(params IReadOnlyList<MasterMachine> masters)
    {
        testbed.Servers[Arbiter].RequireRunning();
        MasterMachine? leader = null;
        await Polling.UntilAsync(
            "a master leads", async _ => (leader = await new Leadership(masters).FindStoreLeaderAsync()) is not null);
        return leader!;
    }

    private async Task LoseMasterAsync(FaultKind kind, bool isLeader)
    {
        MasterMachine leader = await WaitForLeaderAsync(testbed.Masters);
        int lost = testbed.Masters.ToList().FindIndex(master => (master == leader) == isLeader);
        MasterMachine survivor = testbed.Masters[1 - lost];
        var faults = new FaultRunner(testbed.Servers, testbed.Network, clock) { Power = testbed };
        var fault = new Fault(kind, [lost], TimeSpan.Zero, TimeSpan.Zero);

        // The fault comes under writes, at a random point between two heartbeats.
        var runUp = TimeSpan.FromSeconds(0.5 + (Random.Shared.NextDouble() / 2));
        Task<TimeSpan> pause = FindLongestPauseAsync(survivor, runUp + Observation);
        await Task.Delay(runUp);
        faults.Begin(fault);
        _samples.Add(($"pause, {kind} of the {(isLeader ? "leader" : "follower")}", (await pause).TotalMilliseconds));
        clock.Log($"{_samples[^1].Figure}: {(long)_samples[^1].Milliseconds} ms");

        await TimeCallsAsync("one master down", [await WaitForLeaderAsync(survivor)], CallsWhileDown);
        await faults.EndAsync(fault);
        Detour();
        await testbed.WaitForMastersAsync();
    }

    /// <summary>Sends write after write without waiting, and returns the longest time without a success.</summary>
    private async Task<TimeSpan> FindLongestPauseAsync(MasterMachine master, TimeSpan length)
    {
        async Task<TimeSpan?> TryAsync() =>
            await Polling.TryAsync(cancellation => WriteAsync(master, cancellation)) is null ? null : clock.Now;

        List<Task<TimeSpan?>> attempts = [];
        TimeSpan began = clock.Now;
        while (clock.Now < began + length)
        {
            attempts.Add(TryAsync());
            await Task.Delay(AttemptInterval);
        }

        TimeSpan[] times = [began, began + length, .. (await Task.WhenAll(attempts)).OfType<TimeSpan>()];
        Array.Sort(times);
        return times.Zip(times[1..], static (earlier, later) => later - earlier).Max();
    }

    private void Report()
    {
        clock.Log($"{"milliseconds",-36}{"count",6}{"median",9}{"99 %",9}{"most",9}");
        foreach (IGrouping<string, double> figure in _samples.GroupBy(each => each.Figure, each => each.Milliseconds))
        {
            double[] times = [.. figure.Order()];
            clock.Log(string.Create(
                CultureInfo.InvariantCulture,
                $"{figure.Key,-36}{times.Length,6}{times[times.Length / 2],9:0.0}"
                + $"{times[times.Length * 99 / 100],9:0.0}{times[^1],9:0.0}"));
        }

        IEnumerable<string> memory =
            from line in File.ReadLines($"/proc/{testbed.Servers[Arbiter].Id}/status")
            let words = line.Split(':', StringSplitOptions.TrimEntries)
            where words[0] is "VmHWM" or "VmRSS" or "RssAnon"
            select $"{words[0]} {words[1]}";
        clock.Log($"the arbiter's memory after {_numbers} writes: {string.Join(", ", memory)}");
    }
}
