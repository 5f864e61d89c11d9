using System.Diagnostics;
using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Servers;
using Keelson.Bench.Load.Transport;
using Keelson.Processes;

namespace Keelson.Bench.Everyday;

/// <summary>Three processes of <see cref="BareMember"/>, and their client.</summary>
internal sealed class BareCluster : IDisposable
{
    private const string Ready = "port ";

    private readonly List<ChildProcess> _members = [];
    private readonly Poller _timer = new();
    private readonly string _folder;
    private BareLink? _leader;

    private BareCluster(string root) =>
        _folder = Directory.CreateDirectory(Path.Combine(root, $"bare-{Guid.NewGuid():N}")).FullName;

    private int[] Processes => [.. _members.Select(static member => member.Id)];

    /// <summary>Makes one put at a time, at most so many a second.</summary>
    public static async Task<Figures> MeasureAsync(string root, double rate, TimeSpan length)
    {
        using var cluster = new BareCluster(root);
        string leader = await cluster.StartAsync(await cluster.StartAsync(), await cluster.StartAsync());
        cluster._leader = BareLink.Connect(int.Parse(leader, provider: null));
        cluster.Put(rate, TimeSpan.FromSeconds(1));

        var switches = ThreadSwitches.Take(cluster.Processes);
        double cpuSeconds = Figures.CpuSecondsOf(cluster.Processes);
        long puts = cluster.Put(rate, length);
        var figures = new Figures
        {
            PutsPerSecond = puts / length.TotalSeconds,
            CpuMillisecondsPerSecond =
                (Figures.CpuSecondsOf(cluster.Processes) - cpuSeconds) * 1e3 / length.TotalSeconds,
            WakeUpsPerPut = (double)ThreadSwitches.Take(cluster.Processes).Since(switches).WakeUps / puts,
        };

        Task<double?> calls = Task.Run(() => SystemCallRate.TryMeasure(cluster.Processes));
        double perSecond = cluster.Put(rate, TimeSpan.FromSeconds(2)) / 2.0;
        return figures with { SystemCallsPerPut = await calls / perSecond };
    }

    public void Dispose()
    {
        _leader?.Dispose();
        _members.ForEach(static member => member.Dispose());
        _timer.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>Returns the member's port.</summary>
    private async Task<string> StartAsync(params string[] followers)
    {
        string log = Path.Combine(_folder, $"{_members.Count}.log");
        string[] arguments = [typeof(BareMember).Assembly.Location, BareMember.Command, log, .. followers];
        _members.Add(new ChildProcess(new ProcessStartInfo("dotnet", arguments)));
        return (await _members[^1].WaitForLineAsync(Ready))[Ready.Length..];
    }

    private long Put(double rate, TimeSpan length)
    {
        long began = Stopwatch.GetTimestamp();
        var pacer = new Pacer(rate, began, Stopwatch.Frequency);
        long puts = 0;
        while (Stopwatch.GetElapsedTime(began) < length)
        {
            long now = Stopwatch.GetTimestamp();
            if (!pacer.TryTake(now, out long due))
            {
                _timer.Wait(Stopwatch.GetElapsedTime(now, due));
                continue;
            }

            _leader!.Send(BareMessage.Put);
            while (_leader.Receive().IsEmpty)
            {
                // These bytes were the end of the last response.
            }

            puts++;
        }

        return puts;
    }
}
