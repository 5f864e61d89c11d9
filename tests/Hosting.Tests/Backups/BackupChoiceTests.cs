using Keelson.Hosting.Local;
using Keelson.Machines.Backups;

namespace Keelson.Hosting.Tests.Backups;

/// <summary>Goal: no clock and no other cluster makes a wrong backup pass for the newest, or a needed one go.</summary>
internal sealed class BackupChoiceTests
{
    private static readonly DateTimeOffset Now = new(2030, 6, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly ClusterIdentity Ours = new(Guid.NewGuid(), "our CA");
    private static readonly ClusterIdentity Theirs = new(Guid.NewGuid(), "their CA");

    [Test]
    public void Own_AreThoseOfThisCluster_ByRevision()
    {
        SavedBackup[] all =
        [
            Of("ahead", days: 30, revision: 5), Of("behind", days: -9999, revision: 7),
            Of("rotated", -3, 4, Ours with { Authority = "former CA" }), Of("theirs", 0, 6, Theirs),
            Of("copied keys", 0, 6, Theirs with { Authority = "our CA" }),
            Of("early", -5, 0, Ours with { Id = null }), Of("their early", -5, 0, Theirs with { Id = null }),
            Of("unreadable", -5, 0, new ClusterIdentity(null, null)),
        ];

        Assert.That(
            BackupChoice.Own(all, Ours, Now).Select(static each => each.Place),
            Is.EqualTo(["behind", "ahead", "rotated", "early"]));
    }

    [TestCase(1, "c")]
    [TestCase(11, "bc")]
    [TestCase(20, "bc")]
    [TestCase(21, "")]
    public void Room_IsMadeByTheOldest_AndOnlyIfThatIsEnough(long lacking, string removed)
    {
        SavedBackup[] gone = BackupChoice.ToMakeRoom([Of("a", 0, 3), Of("b", -1, 2), Of("c", -2, 1)], lacking, _ => 10);
        Assert.That(string.Concat(gone.Select(static each => each.Place)), Is.EqualTo(removed));
    }

    [Test]
    public void Restore_TakesTheLatestState_NotTheFutureOrAnEarlierVersion()
    {
        SavedBackup[] all = [Of("ahead", 30, 5), Of("latest", -1, 6), Of("early", -5, 0, Ours with { Id = null })];
        Assert.That(BackupChoice.ToRestore(all, Now).Place, Is.EqualTo("latest"));
    }

    [Test]
    public void Restore_WithTwoClusters_NamesTheNewestOfEach([Values] bool isLostOneEarly)
    {
        ClusterIdentity lost = isLostOneEarly ? Ours with { Id = null } : Ours;
        SavedBackup[] all = [Of("older", -2, 8, lost), Of("precious", -1, 9, lost), Of("empty", 0, 3, Theirs)];
        Assert.That(
            () => BackupChoice.ToRestore(all, Now),
            Throws.TypeOf<IOException>().With.Message.Match("(?s)of 2 clusters.*precious.*2 in all.*empty"));
    }

    [Test]
    public void Restore_WhereTimesAndRevisionsDisagree_Asks() => Assert.That(
        () => BackupChoice.ToRestore([Of("twin", -9, 1_000_000_005), Of("live", -1, 80)], Now),
        Throws.TypeOf<IOException>().With.Message.Match("(?s)in doubt.*twin.*live"));

    private static SavedBackup Of(string name, int days, long revision, ClusterIdentity? cluster = null) =>
        new(name, Now.AddDays(days), cluster ?? Ours, revision);
}
