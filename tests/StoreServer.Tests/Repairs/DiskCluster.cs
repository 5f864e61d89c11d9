using Keelson.EtcdServer.Flags;
using Keelson.Processes;
using Keelson.Rpc;
using Keelson.StoreServer.Options;
using NUnit.Framework.Interfaces;

namespace Keelson.StoreServer.Tests.Repairs;

/// <summary>Members with directories in one process. They have <see cref="Key"/>, and later writes.</summary>
internal sealed class DiskCluster : IAsyncDisposable
{
    public const string Key = "the key";
    public const string Value = "the value";

    private DiskCluster(int size, string[] flags)
    {
        string[] urls =
            [.. Enumerable.Range(0, size).Select(static _ => $"http://127.0.0.1:{LoopbackPort.FindFree()}")];
        string all = string.Join(',', urls.Select(static (url, number) => $"m{number}={url}"));
        Members = [.. urls.Select((url, number) => new DiskMember(Read(
        [
            $"--name=m{number}", $"--data-dir={Root}/m{number}", $"--initial-cluster={all}",
            $"--listen-peer-urls={url}", $"--initial-advertise-peer-urls={url}",
            "--listen-client-urls=http://127.0.0.1:0", "--advertise-client-urls=http://127.0.0.1:2379",
            "--heartbeat-interval=50", "--election-timeout=2000", .. flags,
        ])))];
    }

    public string Root { get; } = Directory.CreateTempSubdirectory("keelson-repairs-").FullName;

    public DiskMember[] Members { get; }

    public DiskMember this[int number] => Members[number];

    public static async Task<DiskCluster> StartAsync(int size = 3, params string[] flags)
    {
        var cluster = new DiskCluster(size, flags);
        await Task.WhenAll(cluster.Members.Select(static member => member.StartAsync()));
        Assert.That(await cluster[0].PutAsync(Key, Value), Is.EqualTo(RpcStatus.OK));
        await cluster.ExpectWholeAsync();
        return cluster;
    }

    public async Task<DiskMember> FindAsync(bool isLeader)
    {
        DiskMember? leader = null;
        await TestWait.UntilAsync(() => (leader = Array.Find(Members, member => member.IsLeader)) != null, "a leader");
        return isLeader ? leader! : Other(leader!);
    }

    public DiskMember Other(DiskMember member) => Members.First(other => other != member);

    /// <summary>Each member has the value, and takes a write.</summary>
    public async Task ExpectWholeAsync()
    {
        foreach (DiskMember member in Members)
        {
            await member.ExpectAsync(Key, Value);
            Assert.That(await member.PutAsync("later", "write"), Is.EqualTo(RpcStatus.OK));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Members.Select(static member => member.StopAsync()));
        if (TestContext.CurrentContext.Result.Assertions.Any(static each => each.Status == AssertionStatus.Failed))
        {
            IEnumerable<string> lines = Members.SelectMany(static member => member.Log.All
                .Where(static line => !line.Contains("peer", StringComparison.Ordinal)).TakeLast(30));
            await TestContext.Out.WriteLineAsync(string.Join('\n', lines));
        }

        Directory.Delete(Root, recursive: true);
    }

    private static StoreServerOptions Read(string[] flags) =>
        ((OptionsReading.Serve)OptionsReader.Read(flags, new Dictionary<string, string>(), static _ => "")).Options;
}
