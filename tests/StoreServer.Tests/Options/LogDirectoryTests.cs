using Keelson.EtcdServer;
using Keelson.Store;
using Keelson.Store.Host.Disk;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Tests.Membership;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.StoreServer.Tests.Options;

/// <summary>--wal-dir: the log is really there, and no other directory passes for it.</summary>
internal sealed class LogDirectoryTests
{
    private string _root = null!;

    private string Data => PathOf("data");

    [SetUp]
    public void SetUp() => _root = Directory.CreateTempSubdirectory("keelson-wal-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_root, recursive: true);

    [Test]
    public async Task Log_OfAnExistingStore_MovesOutOnAndBack()
    {
        string[] places = ["data", "first", "second", "data"];
        string others = Path.Combine(Directory.CreateDirectory(PathOf("first")).FullName, "prewrite-hook");
        await File.WriteAllTextAsync(others, "mine");
        EarlierIdentity.WriteTo(Data);
        for (int step = 0; step < places.Length; step++)
        {
            Assert.That(await PutAsync("data", places[step]), Is.EqualTo(step + 2));
            Assert.That(others, Does.Exist);
            Assert.That(
                places.Distinct().Where(HasLog), Is.EqualTo((string[])[places[step]]), "the log is in one place");
            Assert.That(
                File.ReadAllBytes(PathOf("data/identity"))[IdentityFile.VersionOffset],
                Is.EqualTo(places[step] == "data" ? IdentityFile.Version : IdentityFile.SeparateLogVersion));
        }
    }

    [Test]
    public async Task Log_ThatIsApart_IsFoundWithoutTheFlag()
    {
        await PutAsync("data", "wal");
        Assert.That(await PutAsync("data", null), Is.EqualTo(3));
        await using var store = KeyValueStore.Open(Data);
        await store.PutAsync("key", "more");
        Assert.That(HasLog("data"), Is.False);
    }

    [Test]
    public async Task Log_WhoseDiskIsNotMounted_IsMissed_AndFoundAtAnotherPath()
    {
        await PutAsync("data", "wal");
        Directory.Move(PathOf("wal"), PathOf("elsewhere"));
        Directory.CreateDirectory(PathOf("wal"));
        foreach (string? wal in (string?[])["wal", null, "new", "data"])
        {
            Assert.That(() => PutAsync("data", wal), Refusal($"in {PathOf("wal")}, found none"));
        }

        Assert.That(await PutAsync("data", "elsewhere"), Is.EqualTo(3));
    }

    [Test]
    public async Task Log_OfAnotherStore_IsLeftAlone()
    {
        await PutAsync("data", "wal");
        await PutAsync("plain", null);
        Assert.That(() => PutAsync("other", "wal"), Refusal($"found another one, written for {Data}"));
        Assert.That(() => PutAsync("other", "plain"), Refusal("found another one"));
        Directory.Move(Data, PathOf("copy"));
        Assert.That(() => PutAsync("copy", null), Refusal($"belongs to {Data}"));
        Assert.That(await PutAsync("copy", "wal"), Is.EqualTo(3));
    }

    /// <summary>People are told that they may delete that folder.</summary>
    [Test]
    public async Task Log_IsNeverPutAmongEtcdsFiles()
    {
        await PutAsync("data", "data/member/wal");
        Assert.That(HasLog("data"), Is.True);
    }

    [Test]
    public async Task Move_ThatWasInterrupted_IsBegunAgain()
    {
        await PutAsync("data", null);
        using (IOwnedDisk data = RealDisk.Open(Data), wal = RealDisk.Open(PathOf("wal")))
        {
            new LogLink("", "", "begun").Write(data, LogLink.InData);
            new LogLink("begun", Data, "").Write(wal, LogLink.InLog);
            await File.WriteAllTextAsync(PathOf("wal/log-0000000000000001"), "half a copy");
        }

        Assert.That(await PutAsync("data", null), Is.EqualTo(3));
        Assert.That(await PutAsync("data", "wal"), Is.EqualTo(4));
    }

    private static NUnit.Framework.Constraints.IResolveConstraint Refusal(string text) =>
        Throws.InstanceOf<IOException>().With.Message.Contains(text);

    private string PathOf(string name) => Path.Combine(_root, name);

    private bool HasLog(string name) =>
        Directory.Exists(PathOf(name)) && Directory.EnumerateFiles(PathOf(name), "log-*").Any();

    /// <summary>Starts a server for one put, and returns its revision.</summary>
    private async Task<long> PutAsync(string data, string? wal)
    {
        var options = new StoreServerOptions
        {
            DataDirectory = PathOf(data),
            LogDirectory = wal is null ? "" : PathOf(wal),
            ListenClientUrls = [EndpointUrl.Unix(PathOf("socket"))],
        };
        await using StoreNode node = await EtcdInterfaces.OpenNodeAsync(options, NullLogger.Instance, default);
        var put = new Etcd.PutCommand("key"u8.ToArray(), default);
        return (await node.KeyValues!.PutAsync(put, default)).Value!.Header.Revision.Value;
    }
}
