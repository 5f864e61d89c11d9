using System.Net;
using System.Net.Sockets;
using Keelson.Chaos.Clients;
using Keelson.Chaos.Faults;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Histories;

/// <summary>The machines of one cluster, on loopback addresses of their own, with a writer at each.</summary>
internal sealed class Site : IAsyncDisposable
{
    private const int ClaimsMax = 20;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly List<(Machine Machine, Task Work)> _all = [];
    private readonly List<Site> _neighbours = [];
    private readonly CancellationTokenSource _closing = new();
    private readonly Socket _claim = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Lock _logLock = new();
    private readonly Recorder _recorder;
    private readonly string _subnet;
    private int _keys;

    public Site(StoreProgram program, string folder)
    {
        Program = program;
        Folder = folder;
        Clock = new RunClock(Append);
        _recorder = new Recorder(Clock);
        _subnet = ClaimSubnet();
    }

    public StoreProgram Program { get; }

    public string Folder { get; }

    public RunClock Clock { get; }

    /// <summary>How long a machine may take to be back.</summary>
    public required TimeSpan Patience { get; init; }

    public required CancellationToken Stopping { get; init; }

    public WriteLedger Ledger { get; } = new();

    /// <summary>The machines that the operator takes for the cluster.</summary>
    public List<Machine> Members { get; } = [];

    /// <summary>Members in the cluster's list whose machines belong to another cluster.</summary>
    public List<Machine> Absent { get; } = [];

    /// <summary>The generation that the operator takes for the cluster.</summary>
    public string? Generation { get; set; }

    /// <summary>Begins the names of machines and keys, so that those of two clusters differ.</summary>
    private string Prefix { get; init; } = "";

    /// <summary>Counts restores and forced starts. It stands in for the generation in releases without one.</summary>
    public int Era { get; set; }

    /// <summary>The site of another cluster, which ends with this one.</summary>
    public Site AddNeighbour()
    {
        string name = $"n{_neighbours.Count + 1}";
        _neighbours.Add(new Site(Program, Directory.CreateDirectory(Path.Combine(Folder, name)).FullName)
        {
            Patience = Patience,
            Stopping = Stopping,
            Prefix = name,
        });
        return _neighbours[^1];
    }

    /// <param name="same">Another cluster's stopped machine, whose name and address the new one takes.</param>
    public Machine AddMachine(Machine? same = null)
    {
        int number = _all.Count + 1;
        var machine = new Machine(
            same?.Name ?? $"{Prefix}m{number}", same?.Address ?? $"{_subnet}{number}", Folder, Program, Clock);
        machine.PeerPort = same?.PeerPort ?? machine.PeerPort;
        machine.Wipe();
        _all.Add((machine, AttendAsync(machine)));
        return machine;
    }

    /// <summary>Returns the new key; null if the write was not acknowledged.</summary>
    public async Task<string?> WriteAsync(Machine machine, TimeSpan? timeout = null)
    {
        (string? generation, Guid volume, int era) = (machine.Generation, machine.Volume, Era);
        string key = $"{Prefix}k{Interlocked.Increment(ref _keys)}";
        Call call = await _recorder.CallAsync(machine.Calls, new Operation.Put(key, key), timeout);
        if (!call.Succeeded)
        {
            return null;
        }

        string? known = generation is "" ? $"(none, era {era})" : generation;
        Ledger.Add(new LedgerEntry(call, generation == machine.Generation ? known : null, volume));
        return key;
    }

    public Task SleepAsync(TimeSpan time) => Task.Delay(time, Stopping);

    /// <summary>Repeats a check until it has no objection.</summary>
    /// <exception cref="VerdictException">The patience has ended.</exception>
    public async Task UntilAsync(Verdict otherwise, Func<Task<string?>> findObjection)
    {
        TimeSpan end = Clock.Now + Patience;
        while (await findObjection() is { } objection)
        {
            if (Clock.Now > end)
            {
                throw new VerdictException(otherwise, $"after {Patience.TotalSeconds} s, {objection}");
            }

            await SleepAsync(Interval);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_neighbours.Select(static neighbour => neighbour.DisposeAsync().AsTask()));
        await _closing.CancelAsync();
        _all.ForEach(static each => each.Machine.Kill());
        await Task.WhenAll(_all.Select(static each => each.Work));
        _all.ForEach(static each => each.Machine.Dispose());
        _claim.Dispose();
        _closing.Dispose();
    }

    private async Task AttendAsync(Machine machine)
    {
        while (await Polling.SleepAsync(Interval, _closing.Token))
        {
            machine.Supervise();
            if (machine is { IsOn: true, Generation: not null })
            {
                await WriteAsync(machine);
            }
        }
    }

    /// <summary>Fails beside another run in the subnet, and beside a server with that port on all addresses.</summary>
    private string ClaimSubnet()
    {
        for (int claims = 1; ; claims++)
        {
            string subnet = $"127.{Random.Shared.Next(1, 255)}.{Random.Shared.Next(256)}.";
            try
            {
                _claim.Bind(new IPEndPoint(IPAddress.Parse($"{subnet}254"), Machine.ClientPort));
                _claim.Listen();
                return subnet;
            }
            catch (SocketException taken)
            {
                if (claims == ClaimsMax)
                {
                    throw new IOException($"port {Machine.ClientPort} must be free: {taken.Message}", taken);
                }
            }
        }
    }

    private void Append(string line)
    {
        lock (_logLock)
        {
            File.AppendAllText(Path.Combine(Folder, "steps.log"), line + "\n");
        }
    }
}
