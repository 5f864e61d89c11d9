using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;

namespace Keelson.Hosting.Tests.Machines;

/// <summary>
/// Goal: on a real disk, an exchange leaves one whole state. The simulator's kind "lives" interrupts each of its steps.
/// </summary>
internal sealed class StateExchangeTests : HostFixture
{
    private const string Aside = "replaced-19700101-000000.000";

    private static readonly string[] Former = ["store/root-0", "pki/ca.crt", "node/masters"];
    private static readonly string[] Staged = ["store/root-0", "pki/ca.crt"];
    private static readonly MachineCommand Start = new MachineCommand.Up(HasOwnStore: true);

    private MachineLife Life => MachineLife.In(Root);

    [SetUp]
    public void Prepare()
    {
        Array.ForEach([.. Former, "node/volumes/db"], name => Life.Files.Write(name, "former"));
        Array.ForEach(Staged, name => Life.Files.Write($"{StateExchange.Stage}/{name}", "new"));
        Life.Change(static record => record with { LastName = "m1", Holds = ["m2#1"] });
    }

    [Test]
    public void Exchange_SetsTheClustersFilesAside_AndKeepsTheMachinesOwn()
    {
        Assert.That(Exchange(), Is.EqualTo($"{Root}/{Aside}"));

        Assert.That(Staged.Select(Life.Files.Read), Is.All.EqualTo("new"));
        Assert.That(Staged.Select(name => Life.Files.Read($"{Aside}/{name}")), Is.All.EqualTo("former"));
        Assert.That(Life.Files.Read("node/masters"), Is.Null);
        Assert.That(Life.Files.Read("node/volumes/db"), Is.EqualTo("former"));
        Assert.That(Life.Read(), Is.EqualTo(new MachineRecord { LastName = "m1", Stage = MachineStage.Restored }));
    }

    /// <summary>Otherwise the master would keep WireGuard, which its nodes give up after the restore.</summary>
    [Test]
    public void Exchange_ForgetsTheValuesOfStoredSettings()
    {
        string[] stored = ["--pod-network=wireguard"];
        Life.Change(record => record with { Settings = stored, LastFlags = ["--api-port=1", .. stored] });

        Exchange();

        Assert.That(Life.Read().LastFlags, Is.EqualTo(["--api-port=1"]));
    }

    [Test]
    public void Exchange_ThatFails_PutsTheFormerStateBack()
    {
        // A folder is in the way of the last entry that is set aside.
        Life.Files.Write($"{Aside}/{RecordFile.Name}/other", "");
        string? record = Life.Files.Read(RecordFile.Name);

        Assert.Catch(() => Exchange());

        Assert.That(Former.Select(Life.Files.Read), Is.All.EqualTo("former"));
        Assert.That(Life.Files.Read(RecordFile.Name), Is.EqualTo(record));
    }

    [Test]
    public void Start_WhileTheExchangeRuns_IsRefused()
    {
        Interrupt();
        using (Life.Hold())
        {
            Assert.That(() => Life.Settle(Start), Throws.InstanceOf<IOException>().With.Message.Contains("in use"));
        }

        Life.Settle(Start);
        Assert.That(Former.Select(Life.Files.Read), Is.All.EqualTo("former"));
    }

    [Test]
    public void Start_WithoutTheFormerStore_IsRefusedEachTime()
    {
        Interrupt();
        Life.Files.DeleteTree(Aside);

        Assert.That(() => Life.Settle(Start), Throws.InstanceOf<IOException>().With.Message.Contains("put it back"));
        Assert.Throws<IOException>(() => Life.Settle(Start));
        Assert.Throws<IOException>(() => MachineDirectory.Read(Root));
    }

    private string? Exchange() => new StateExchange(Life).Run(
        static record => record with { Stage = MachineStage.Restored }, DateTimeOffset.UnixEpoch);

    private void Interrupt()
    {
        var plan = new ExchangePlan(Aside, ["store", "pki"], ["store", "pki"], Life.Files.Read(RecordFile.Name));
        Life.Change(record => record with { Exchange = plan });
        Life.Files.Move("store", $"{Aside}/store");
    }
}
