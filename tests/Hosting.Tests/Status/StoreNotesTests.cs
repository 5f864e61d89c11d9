using Keelson.Machines.Status;

namespace Keelson.Hosting.Tests.Status;

internal sealed class StoreNotesTests
{
    private string _directory = "";

    [SetUp]
    public void SetUp() => _directory = Directory.CreateTempSubdirectory("keelson-notes-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_directory, recursive: true);

    [Test]
    public void Store_ThatIsMissing_IsNamedIfItHadPeers()
    {
        Assert.That(StoreNotes.FindVerdict(_directory), Is.Null);
        File.WriteAllText(Path.Combine(_directory, "store-peers"), "2 https://127.0.0.2:2380\n");
        Assert.That(StoreNotes.FindVerdict(_directory)?.Reason, Does.Contain("is its volume mounted?"));
    }

    [Test]
    public void Loss_ThatARestoreHasMovedAside_IsStillNamed()
    {
        Directory.CreateDirectory(Path.Combine(_directory, "replaced-20260101-000000.000/store/lost-writes-1"));
        var facts = new MachineFacts
        {
            Directory = _directory,
            Machine = null,
            Now = DateTimeOffset.UnixEpoch,
            Disk = StoreNotes.ReadDisk(_directory, DateTimeOffset.UnixEpoch),
        };
        Assert.That(DiskDiagnosis.OfLosses(facts).Single().Text, Does.Contain("lost-writes-1"));
    }
}
