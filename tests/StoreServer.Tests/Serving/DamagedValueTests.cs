using System.Net;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.StoreServer.Tests.Serving;

/// <summary>A value that the disk has damaged names itself and raises the alarm, however it is read.</summary>
internal sealed class DamagedValueTests
{
    private static readonly ByteString Key = ByteString.CopyFromUtf8("key");

    [TestCase("gRPC")]
    [TestCase("JSON")]
    [TestCase("process")]
    [TestCase("backup")]
    public async Task Read_OfADamagedValue_NamesTheFileAndRaisesCorrupt(string way)
    {
        await using TestNode node = await TestNode.StartInAsync(await CreateDamagedAsync());
        Assert.That(
            await ReadAsync(node, way), Does.Match("etcdserver: corrupt cluster: .*history-.* is damaged at offset"));

        // The alarm was proposed before the response, so it is in the log before this put.
        RpcStatus put = await node.SendBytesAsync("/etcdserverpb.KV/Put", new PutRequest { Key = Key }.ToByteArray());
        Assert.That(put, Is.EqualTo(EtcdErrors.Corrupt));
        using HttpResponseMessage health = await node.Http.GetAsync(new Uri(node.Uri, "/health"));
        Assert.That(health.StatusCode, Is.EqualTo(HttpStatusCode.ServiceUnavailable));
        Assert.That(await health.Content.ReadAsStringAsync(), Does.Contain("ALARM CORRUPT"));
    }

    private static async Task<string?> ReadAsync(TestNode node, string way)
    {
        switch (way)
        {
            case "gRPC":
                byte[] range = new RangeRequest { Key = Key }.ToByteArray();
                return (await node.SendBytesAsync("/etcdserverpb.KV/Range", range)).Message;
            case "backup":
                return (await node.SendBytesAsync("/etcdserverpb.Maintenance/Snapshot", default)).Message;
            case "process":
                return (await node.Node.KeyValues!.RangeAsync(new RangeCommand(KeyBounds.Single(Key.Memory)), default))
                    .Status.Message;
            default:
                using (var body = new StringContent($"{{\"key\":\"{Key.ToBase64()}\"}}"))
                {
                    using HttpResponseMessage response =
                        await node.Http.PostAsync(new Uri(node.Uri, "/v3/kv/range"), body);
                    return await response.Content.ReadAsStringAsync();
                }
        }
    }

    private static async Task<string> CreateDamagedAsync()
    {
        string directory = Directory.CreateTempSubdirectory("keelson-damage-").FullName;
        await using (var store = Store.KeyValueStore.Open(directory))
        {
            await store.PutAsync("key", "the value");
        }

        string file = Directory.GetFiles(directory, "history-*").Single();
        byte[] bytes = await File.ReadAllBytesAsync(file);
        bytes[bytes.AsSpan().IndexOf("the value"u8)] ^= 1;
        await File.WriteAllBytesAsync(file, bytes);
        return directory;
    }
}
