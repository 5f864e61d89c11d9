using Keelson.Hosting.Flags;
using Keelson.Machines.Backups;

namespace Keelson.Hosting.Tests.Backups;

/// <summary>Goal: before it stops anything, a restore says which flags it changes, and finds their files.</summary>
internal sealed class RestoredFlagsTests
{
    private static readonly SharedFlags Shared = new(new SharedFlag("--tokens", FlagSharing.ComparedFile));

    [TestCase("--a=1 --b=2", "--b=2 --a=1", "")]
    [TestCase("--a=1 --b=2", "--b=3 --c=4", "no longer --c; again --a; with earlier values --b")]
    [TestCase("--a --b", "--b=true --c", "no longer --c; again --a")]
    [TestCase("--a=1", "--a=1 --typed=5", "")]
    [TestCase("--a=1", $"--a=1 {FlagNames.StoreUrls}=http://etcd", "")]
    public void Changes_AreNamed(string saved, string present, string expected) =>
        Assert.That(Restoring(saved).DescribeChanges(FlagSet.Parse(present.Split(' '))), Is.EqualTo(expected));

    [Test]
    public void File_ThatIsGone_StopsTheRestore_UnlessTheCommandNamesAnother()
    {
        Assert.That(
            Restoring("--tokens=/gone/tokens.csv").RequireFiles,
            Throws.TypeOf<IOException>().With.Message.Contain("lacks /gone/tokens.csv, so nothing was changed"));
        Assert.That(Restoring("--tokens=/gone/tokens.csv", typed: "--tokens").RequireFiles, Throws.Nothing);
        Assert.That(Restoring($"--tokens={Environment.ProcessPath}").RequireFiles, Throws.Nothing);
    }

    private static RestoredFlags Restoring(string saved, string typed = "--typed") =>
        new(Shared, FlagSet.Parse(saved.Split(' ')), name => name == typed);
}
