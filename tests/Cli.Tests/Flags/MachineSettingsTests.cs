using System.CommandLine;
using Keelson.Cli.Commands;
using Keelson.Cli.Flags;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Tools.Machines;
using Keelson.Tools.Settings;

namespace Keelson.Cli.Tests.Flags;

/// <summary>Goal: typed, configured and inherited flags reach the hosts, and win in that order.</summary>
[NonParallelizable]
internal sealed class MachineSettingsTests
{
    private static readonly MachineFile Master = new()
    {
        IsMaster = true,
        HasJoined = true,
        Name = "m2",
        Address = "127.0.0.2",
        Servers = [],
        Introducers = [],
        Flags = ["--api-port=1", "--peer-port=1", "--tls-san=a", "--tls-san=b", "--event-ttl=1m"],
    };

    private static MachineFlags Machine => new(Program.CreateCommands());

    [Test]
    public void TypedFlags_WinOverTheFile_AndBothOverTheCluster()
    {
        MachineSettings settings = Join("--api-port 3", "api-port: 2\npeer-port: 2\ntls-san: [c]\nsimulated-nodes: 9");
        ControlPlaneOptions options = UpFlags.Read(Machine.Bind(settings), settings);

        Assert.That((options.Listen.Port, options.PeerPort, options.SimulatedNodes), Is.EqualTo((3, 2, 0)));
        Assert.That((options.Name, options.HasJoined), Is.EqualTo(("m2", true)));
        Assert.That(
            options.Cluster.Flags.ToWords(),
            Is.EqualTo(["--event-ttl=1m", "--api-port=3", "--peer-port=2", "--tls-san=c"]));
    }

    [TestCase("--dns", AddressOrigin.Joined)]
    [TestCase("--advertise-address 127.0.0.3", AddressOrigin.Fixed)]
    public void JoinedMaster_FollowsItsAddress_UnlessThatIsFixed(string line, AddressOrigin origin)
    {
        MachineSettings settings = Join(line);
        Assert.That(UpFlags.Read(Machine.Bind(settings), settings).AddressTracking!.Origin, Is.EqualTo(origin));
    }

    [TestCase(false, 0)]
    [TestCase(true, 85)]
    public void JoinedMaster_ProtectsItsDisk(bool hasJoined, int imagePercent)
    {
        ParseResult flags = hasJoined ? Machine.Bind(Join("--dns")) : Machine.Parse("up", []);
        Assert.That(flags.GetValue<int>("--image-gc-high-threshold"), Is.EqualTo(imagePercent));
        Assert.That(flags.GetValue<string>("--eviction-hard"), imagePercent > 0 ? Does.Contain("nodefs") : Is.Empty);
    }

    [TestCase("join --force-new-cluster --dns true")]
    [TestCase("join --force-new-cluster true --dns true")]
    [TestCase("join --dns true --force-new-cluster=true")]
    public void Restart_DoesNotForceAClusterAgain(string line) =>
        Assert.That(Machine.ForRestart(line.Split(' ')), Is.EqualTo(["join", "--dns", "true"]));

    [Test]
    public void StartArguments_HaveAbsolutePaths_AndNothingSecretOrForOneStart() => Assert.That(
        Join("--token abcdef.0123456789abcdef --force-new-cluster --images-dir i", "registry-login: a.test=u:p")
            .StartArguments,
        Is.EqualTo(["join", "--data-dir=/none", "--images-dir", Path.GetFullPath("i")]));

    /// <summary>An undeclared path would stay relative in a unit.</summary>
    [Test]
    public void Flags_NamedLikePaths_AreDeclaredAsPaths()
    {
        string[] endings = ["dir", "file", "path", "conf", "config", "-key", "certificate", "authority", "-ca"];
        Assert.That(
            from option in Machine.OptionsOf([.. UnitPlanner.Roles])
            where endings.Any(ending => option.Name.EndsWith(ending, StringComparison.Ordinal))
            where option.FindPathKind() is null
            select option.Name,
            Is.EquivalentTo(["--key", "--runtime-config"]));
    }

    private static MachineSettings Join(string line, string config = "")
    {
        string file = Path.GetTempFileName();
        File.WriteAllText(file, config);
        try
        {
            var typed = FlagSet.Parse(["--master", "--data-dir=/none", "--config", file, .. line.Split(' ')]);
            return new MachineJoin(Machine.ReadJoin(Machine.Merge("join", typed)), UpFlags.Shared).Inherit(Master);
        }
        finally
        {
            File.Delete(file);
        }
    }
}
