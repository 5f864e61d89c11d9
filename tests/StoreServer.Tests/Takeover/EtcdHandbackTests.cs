using Google.Protobuf;
using Keelson.Etcd;
using Keelson.EtcdServer.Takeover;
using Keelson.Store.Host.Disk;
using static Keelson.Etcd.DowngradeRequest.Types;

namespace Keelson.StoreServer.Tests.Takeover;

/// <summary>Goal: a downgrade, and a start that undoes it, delete only what the store wrote for etcd.</summary>
internal sealed class EtcdHandbackTests
{
    private string _root = "";

    private string Data => Path.Combine(_root, "data");

    [SetUp]
    public void SetUp() => _root = Directory.CreateTempSubdirectory("keelson-handback-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_root, recursive: true);

    [Test]
    public async Task Files_OfOthers_SurviveTheHandbackAndItsUndoing()
    {
        string wal = Path.Combine(_root, "wal");
        await using (TestNode node = await TestNode.StartInAsync(Data, "--wal-dir", wal))
        {
            node.KeepsDirectory = true;
            var enable = new DowngradeRequest { Action = DowngradeAction.Enable, Version = "3.5" };
            await node.SendBytesAsync("/etcdserverpb.Maintenance/Downgrade", enable.ToByteArray());
            Put(Path.Combine(Data, "member.partial", "notes"));
            await node.Node.StopAsync(reason: "");
        }

        Assert.That(Directory.GetFiles(Data, "notes", SearchOption.AllDirectories).Single(), Does.Contain(".before-"));
        string restored = Put(Path.Combine(Data, "member", "snap", "1.snap"));
        using (IOwnedDisk disk = RealDisk.Open(Data))
        {
            Assert.That(
                () => new EtcdHandback(Data, wal).TakeBack(disk),
                Throws.TypeOf<IOException>().With.Message.Contains(restored));
        }

        Assert.That(restored, Does.Exist);

        File.Delete(restored);
        string log = Put(Directory.GetFiles(wal, "*.wal").Single());
        await using TestNode again = await TestNode.StartInAsync(Data, "--wal-dir", wal);
        Assert.That(Path.Combine(Data, "member"), Does.Not.Exist);
        Assert.That(await File.ReadAllTextAsync(log), Is.EqualTo("mine"));
    }

    private static string Put(string path)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, "mine");
        return path;
    }
}
