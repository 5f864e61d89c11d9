using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Keelson.Base.Seams;
using Keelson.Store;
using Keelson.Store.Host.Disk;
using Keelson.StoreServer.Repairs;

namespace Keelson.StoreServer.Tests.Repairs;

/// <summary>A folder of lost writes is a whole store, however it came about.</summary>
internal sealed class LostWritesTests
{
    private string _root = null!;

    private string Data => Path.Combine(_root, "data");

    private string Log => Path.Combine(_root, "log");

    [SetUp]
    public void SetUp()
    {
        _root = Directory.CreateTempSubdirectory("keelson-lost-").FullName;
        using var store = KeyValueStore.Open(Data);
        store.Put("key", "last copy");
        File.WriteAllText(Path.Combine(Data, "identity"), "who it was");
        File.WriteAllText(Path.Combine(Data, "notes"), "not ours");
    }

    [TearDown]
    public void TearDown() => Directory.Delete(_root, recursive: true);

    [Test]
    public void MoveAside_InterruptedAndRepeated_MakesOneWholeFolder(
        [Values] bool isLogApart, [Values("identity", "log-end", "root-0")] string failing)
    {
        LogDirectory.Move(Data, isLogApart ? Log : Data);
        DirectoryInfo obstacle = Directory.CreateDirectory(Path.Combine(Data, "lost-writes.moving", failing));
        Assert.That(() => LostWrites.MoveAside(Data, "", "set back"), Throws.Exception);
        Assert.That(LostWrites.IsMoveUnfinished(Data), Is.True);
        obstacle.Delete();

        string folder = LostWrites.MoveAside(Data, "", "set back");

        Assert.That(LostWrites.MoveAside(Data, "", "again"), Is.EqualTo(folder));
        ExpectOnly(folder);
        using IOwnedDisk rest = LogDirectory.Open(Data);
        Assert.That(rest.List().Except([LogLink.InData]), Is.EqualTo(["identity", "notes"]));
    }

    [Test]
    public void Copy_BesideAReceivedState_HasOnlyTheOwnOne([Values] bool isLogApart)
    {
        const string Received = "tree-0000000000010001";
        LogDirectory.Move(Data, isLogApart ? Log : Data);
        File.WriteAllText(Path.Combine(Data, Received), "of the majority");
        using IOwnedDisk disk = LogDirectory.Open(Data);
        IReadOnlyList<string> before = disk.List();

        string folder = LostWrites.Copy(disk, Data, "set back");

        ExpectOnly(folder);
        Assert.That(Path.Combine(folder, Received), Does.Not.Exist);
        Assert.That(disk.List(), Is.EqualTo(before));
        Assert.That(LostWrites.Copy(disk, Data, "again"), Is.Not.EqualTo(folder));
    }

    [Test]
    public void Copy_WithoutRoom_SaysSoAndLeavesNothing()
    {
        IDisk disk = DispatchProxy.Create<IDisk, HugeLog>();

        Assert.That(
            () => LostWrites.Copy(disk, Data, ""), Throws.TypeOf<IOException>().With.Message.Contains("Make room"));
        Assert.That(Directory.GetDirectories(Data), Is.Empty);
    }

    private void ExpectOnly(string folder)
    {
        Assert.That(Directory.GetDirectories(Data), Is.EqualTo([folder]));
        Assert.That(LostWrites.ListUnacknowledged(Data), Is.EqualTo([new WriteLoss(folder, "set back")]));
        Assert.That(File.ReadAllText(Path.Combine(folder, "identity")), Is.EqualTo("who it was"));
        using var kept = KeyValueStore.Open(folder);
        Assert.That($"{kept.Get("key")?.Value}", Is.EqualTo("last copy"));
        Assert.That(Assert.Throws<StoreException>(() => kept.Put("key", "")).Error, Is.EqualTo(StoreError.ReadOnly));
    }

    /// <summary>Its file cannot be read, so that a missing check does not fill the real disk.</summary>
    [SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it.")]
    public class HugeLog : DispatchProxy
    {
        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => targetMethod!.Name switch
        {
            nameof(IDisk.List) => new List<string> { "log-0000000000000001" },
            nameof(IDisk.Open) => Create<IDiskFile, HugeLog>(),
            $"get_{nameof(IDiskFile.Length)}" => 1L << 60,
            nameof(IDiskFile.Dispose) => null,
            var other => throw new InvalidOperationException(other),
        };
    }
}
