using System.Collections.Concurrent;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Machines;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Masters.Applications;

/// <summary>Inserts numbered rows through the node ports, and remembers those that were committed.</summary>
/// <param name="machines">Used in turn.</param>
/// <param name="root">A root file system that has psql.</param>
internal sealed class RowWriter(IReadOnlyList<TestMachine> machines, string root)
{
    private const int NodePort = 30432;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentQueue<int> _committed = [];
    private readonly string _psql = Path.GetRelativePath(
        root, Directory.GetFiles($"{root}/usr/lib/postgresql", "psql", SearchOption.AllDirectories)[0]);

    private int _attempts;

    public int Attempts => _attempts;

    public int Committed => _committed.Count;

    public Task CreateTableAsync() => Polling.UntilAsync(
        "PostgreSQL takes writes",
        async _ => await QueryAsync(0, "create table if not exists numbers (n int primary key)") is not null);

    public async Task RunAsync(CancellationToken stopping)
    {
        while (await Polling.SleepAsync(Interval, stopping))
        {
            await TryInsertAsync();
        }
    }

    /// <summary>With a warning, PostgreSQL says that it has stopped waiting for the second copy.</summary>
    public async Task<bool> TryInsertAsync()
    {
        int number = Interlocked.Increment(ref _attempts);
        bool isCommitted = await QueryAsync(number, $"insert into numbers values ({number})") == "INSERT 0 1\n";
        if (isCommitted)
        {
            _committed.Enqueue(number);
        }

        return isCommitted;
    }

    /// <summary>The committed rows that the primary does not have.</summary>
    public async Task<int[]> FindLostAsync()
    {
        int[] committed = [.. _committed];
        string? rows = null;
        await Polling.UntilAsync(
            "the rows are read", async _ => (rows = await QueryAsync(0, "select n from numbers")) is not null);
        return [.. committed.ExceptBy(rows!.Split('\n'), static number => $"{number}")];
    }

    /// <summary>Null if it failed.</summary>
    private Task<string?> QueryAsync(int turn, string statement) => Task.Run(() =>
    {
        string server = $"postgresql://postgres@{machines[turn % machines.Count].Address}:{NodePort}";
        try
        {
            return Tool.Run("timeout", "3", "chroot", root, _psql, "-At", server, "-c", statement);
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    });
}
