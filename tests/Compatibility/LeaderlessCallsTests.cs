using Keelson.Base.Codec;
using Keelson.Compatibility.Grpc;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility;

/// <summary>The last remaining member of three answers clients as etcd does.</summary>
public sealed class LeaderlessCallsTests
{
    private const long Lease = 77;

    /// <summary>Time until there is no leader, so that all requests of the test are without one.</summary>
    private static readonly TimeSpan LossMax = TimeSpan.FromSeconds(4);

    private static readonly Dictionary<string, byte[]> Calls = new()
    {
        ["KV/Put"] = Message(buffer => buffer.Bytes(1, "k"u8)),
        ["KV/Range"] = Message(buffer => buffer.Bytes(1, "k"u8)),
        ["KV/DeleteRange"] = Message(buffer => buffer.Bytes(1, "k"u8)),
        ["KV/Compact"] = Message(buffer => buffer.Int64(1, 1)),
        ["Lease/LeaseGrant"] = Message(buffer => buffer.Int64(1, 100)),
        ["Lease/LeaseRevoke"] = Message(buffer => buffer.Int64(1, Lease)),
        ["Lease/LeaseTimeToLive"] = Message(buffer => buffer.Int64(1, Lease)),
        ["Lease/LeaseKeepAlive"] = Message(buffer => buffer.Int64(1, Lease)),
        ["Lease/LeaseLeases"] = [],
        ["Maintenance/Alarm"] = [],
        ["Maintenance/Defragment"] = [],
    };

    [Test]
    public async Task Calls_WithoutALeader_EndAsEtcds()
    {
        Task<SortedDictionary<string, string>> ours = Task.Run(() => RunAsync(ClusterProcesses.StartKeelson));
        Task<SortedDictionary<string, string>> theirs = Task.Run(() => RunAsync(ClusterProcesses.StartEtcd));
        await Task.WhenAll(ours, theirs);
        Assert.That(await ours, Is.EqualTo(await theirs));
        Assert.That((await ours).Values, Has.Some.Contains("no leader").And.Some.Contains("deadline exceeded"));
    }

    private static async Task<SortedDictionary<string, string>> RunAsync(
        Func<string[], ClusterProcesses> start)
    {
        using ClusterProcesses cluster = start(ClusterProcesses.FreeEndpoints(3));
        using var connection = new EtcdConnection(cluster.Endpoints[0]);
        await ExpectAsync(connection, "KV/Put", Message(buffer => buffer.Bytes(1, "k"u8)));
        await ExpectAsync(connection, "Lease/LeaseGrant", Message(buffer =>
        {
            buffer.Int64(1, 1000);
            buffer.Int64(2, Lease);
        }));
        // The watch was created before, and its events are not read; it must end anyway.
        byte[] create = Message(buffer => buffer.Bytes(1, Message(watch => watch.Bytes(1, "k"u8))));
        Task<WireResponse> watching = connection.CallAsync("Watch/Watch", create, wantsLeader: true);
        await Task.Delay(TimeSpan.FromSeconds(1));
        cluster.Kill(1);
        cluster.Kill(2);
        await Task.Delay(LossMax);
        var responses = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["open watch, wants a leader"] = Describe(await watching),
        };
        var running = new List<(string Name, Task<WireResponse> Response)>();
        foreach ((string method, byte[] message) in Calls)
        {
            running.Add((method, connection.CallAsync(method, message)));
            running.Add(($"{method}, wants a leader", connection.CallAsync(method, message, wantsLeader: true)));
        }

        foreach ((string name, Task<WireResponse> response) in running)
        {
            responses.Add(name, Describe(await response));
        }

        return responses;
    }

    private static async Task ExpectAsync(EtcdConnection connection, string method, byte[] message)
    {
        WireResponse response = await connection.CallAsync(method, message);
        Assert.That(response.Status, Is.EqualTo("0"), response.Text);
    }

    private static string Describe(WireResponse response) => $"{response.Status} {response.Text}";

    private static byte[] Message(Action<ProtoBuffer> write)
    {
        var buffer = new ProtoBuffer();
        write(buffer);
        return buffer.Written.ToArray();
    }
}
