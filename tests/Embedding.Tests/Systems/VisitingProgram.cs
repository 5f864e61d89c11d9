using System.Diagnostics;
using Keelson.Cluster;
using Keelson.Embedding.Tests.Queries;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Systems;

/// <summary>
/// This suite as a program, for <see cref="SystemChangeTests"/>. A visit checks what all earlier ones wrote in the
/// working directory, and adds its own keys.
/// </summary>
internal static class VisitingProgram
{
    private const int KeysPerVisit = 200;

    /// <param name="arguments">
    /// The system, the visit's number, "kill" or "close", and for a cluster the addresses of its members. Or only a
    /// connection string, whose store it keeps open until it is killed; after "queries", it builds indexes there,
    /// and between "bank" and a seed, it makes transfers.
    /// </param>
    private static async Task Main(string[] arguments)
    {
        if (arguments is [var connectionString])
        {
            await HoldAsync(connectionString);
            return;
        }

        if (arguments is ["queries", var replica])
        {
            await SharedQueryModelTests.WorkUntilKilledAsync(replica);
            return;
        }

        if (arguments is ["bank", var branch, var seed])
        {
            await Bank.ServeAsync(branch, int.Parse(seed, CultureInfo.InvariantCulture));
            return;
        }

        AppContext.SetSwitch("Keelson.AvoidLinuxCalls", arguments[0] == "portable");
        int visit = int.Parse(arguments[1], CultureInfo.InvariantCulture);
        bool isKilled = arguments[2] == "kill";
        if (arguments.Length > 3)
        {
            await VisitClusterAsync(visit, isKilled, arguments[3..]);
        }
        else
        {
            await VisitStoreAsync(visit, isKilled);
        }
    }

    private static async Task HoldAsync(string connectionString)
    {
        await using KeelsonConnection connection = await KeelsonConnection.OpenAsync(connectionString);
        await connection.Store.PutAsync("held", "yes");
        await Console.Out.WriteLineAsync("written");
        await Task.Delay(Timeout.Infinite);
    }

    private static async Task VisitStoreAsync(int visit, bool isKilled)
    {
        if (visit > 0)
        {
            await KeyValueStore.RestoreAsync("backup", $"restored-{visit}");
            await using KeyValueStore restored = KeyValueStore.Open($"restored-{visit}");
            Check(restored, visit);
        }

        await using KeyValueStore store = KeyValueStore.Open("a store in Tromsø");
        Check(store, visit);
        await WriteAsync(store, visit);
        await using (FileStream backup = File.Create("backup"))
        {
            await store.SnapshotAsync(backup);
        }

        await EndAsync(store, isKilled);
    }

    private static async Task VisitClusterAsync(int visit, bool isKilled, string[] addresses)
    {
        Dictionary<string, Uri> named = addresses.Index()
            .ToDictionary(static each => $"member-{each.Index}", static each => new Uri(each.Item));
        ClusterStore[] members = await Task.WhenAll(named.Keys.Select(name =>
            ClusterStore.StartAsync(new ClusterStoreOptions { Name = name, Directory = name, Members = named })));
        foreach (ClusterStore member in members)
        {
            await member.SynchronizeAsync();
            Check(member.Store, visit);
        }

        await WriteAsync(members[0].Store, visit);
        await EndAsync(members[0].Store, isKilled);
        await Task.WhenAll(members.Select(static member => member.DisposeAsync().AsTask()));
    }

    /// <summary>The compaction puts the first half into the tree and the history; the rest is in the log.</summary>
    private static async Task WriteAsync(IKeelsonStore store, int visit)
    {
        int[][] halves = [.. Enumerable.Range(visit * KeysPerVisit, KeysPerVisit).Chunk(KeysPerVisit / 2)];
        await PutAllAsync(halves[0]);
        await store.CompactAsync(store.Revision, physical: true);
        await PutAllAsync(halves[1]);

        Task PutAllAsync(int[] numbers) =>
            Task.WhenAll(numbers.Select(number => store.PutAsync($"key/{number}", ValueOf(number)).AsTask()));
    }

    private static async Task EndAsync(IKeelsonStore store, bool isKilled)
    {
        await Console.Out.WriteLineAsync($"written on {NameSystem()}");
        if (isKilled)
        {
            // The process ends in the middle of writes.
            await Task.WhenAny(
                Enumerable.Range(0, 100).Select(_ => store.PutAsync("unfinished", new byte[50_000]).AsTask()));
            Process.GetCurrentProcess().Kill();
        }
    }

    /// <summary>Of the two paths on Linux, only the portable one asks DriveInfo for the free space.</summary>
    private static string NameSystem()
    {
        if (OperatingSystem.IsWindows())
        {
            return "windows";
        }

        bool isPortable = AppDomain.CurrentDomain.GetAssemblies()
            .Any(static each => each.GetName().Name == "System.IO.FileSystem.DriveInfo");
        return isPortable ? "portable" : "linux";
    }

    private static void Check(IKeelsonStore store, int visit)
    {
        for (int number = 0; number < visit * KeysPerVisit; number++)
        {
            if ($"{store.Get($"key/{number}")?.Value}" != ValueOf(number))
            {
                throw new InvalidDataException($"key/{number} is lost or changed");
            }
        }
    }

    private static string ValueOf(int number) => string.Concat(Enumerable.Repeat($"{number}\r\n\n", number + 1));
}
