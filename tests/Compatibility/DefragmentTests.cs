using System.Text.Json;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility;

/// <summary>
/// Goal: after most of a small database was deleted and compacted, <c>etcdctl defrag</c> makes it smaller, as with
/// etcd. This store answers at once and frees the space in the background.
/// </summary>
public sealed class DefragmentTests
{
    private const int Keys = 4;
    private const int ValueBytes = 1_000_000;

    [Test]
    public void Defragment_OfASmallDatabase_GivesTheSpaceBack()
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        using StoreProcess store = StoreProcess.StartNew();
        foreach (EtcdApiProcess server in new EtcdApiProcess[] { etcd, store })
        {
            string value = new('v', ValueBytes);
            for (int key = 0; key < Keys; key++)
            {
                server.Etcdctl(["put", $"big/{key}"], value).RequireSuccess();
            }

            server.Etcdctl("put", "small", "stays").RequireSuccess();
            Assert.That(() => SizeOf(server), Is.GreaterThan(Keys * ValueBytes).After(60_000, 50), Name(server));
            server.Etcdctl("del", "--prefix", "big/").RequireSuccess();
            server.Etcdctl("compact", $"{Keys + 3}", "--physical").RequireSuccess();
            server.Etcdctl("defrag").RequireSuccess();
            Assert.That(() => SizeOf(server), Is.LessThan(ValueBytes).After(60_000, 50), Name(server));
            Assert.That(server.Etcdctl("get", "small").RequireSuccess(), Is.EqualTo("small\nstays\n"));
        }
    }

    private static string Name(EtcdApiProcess server) => server.GetType().Name;

    /// <summary>dbSize in the status.</summary>
    private static long SizeOf(EtcdApiProcess server)
    {
        string status = server.Etcdctl("endpoint", "status", "-w", "json").RequireSuccess();
        return JsonElement.Parse(status)[0].GetProperty("Status").GetProperty("dbSize").GetInt64();
    }
}
