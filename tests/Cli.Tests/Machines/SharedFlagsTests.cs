using System.CommandLine;
using Keelson.Cli.Commands;
using Keelson.Cli.Machines;
using Keelson.Cli.Tools;

namespace Keelson.Cli.Tests.Machines;

/// <summary>Goal: a master that joins gets the rules of the others, and the keys do not travel.</summary>
internal sealed class SharedFlagsTests
{
    [TestCase("0", "0.0.0.0")]
    [TestCase("127.1", "127.0.0.1")]
    [TestCase("10.0.0.010", "10.0.0.10")]
    [TestCase("::", "::")]
    public void BindAddress_MayBeShort(string text, string address) =>
        Assert.That($"{Tools.ApiAddressFlags.Parse(text)}", Is.EqualTo(address));

    [Test]
    public void Encryption_IsPassedToMasters_AsAPathAlone()
    {
        IReadOnlyList<string> shared =
            SharedFlags.Read(Parse($"{EncryptionFlags.ReloadFlag} {EncryptionFlags.FileFlag} keys.yaml"));
        Assert.That(
            shared,
            Is.EquivalentTo(
                [$"{EncryptionFlags.FileFlag}={Path.GetFullPath("keys.yaml")}", $"{EncryptionFlags.ReloadFlag}=true"]));
        Assert.That(SharedFlags.ForNodes(shared), Is.Empty);
        Assert.That(SharedFlags.OfFiles, Does.Not.Contain(EncryptionFlags.FileFlag));
    }

    /// <summary>A flag that is added later must not be forgotten.</summary>
    [Test]
    public void EveryFlagOfRequests_IsShared()
    {
        var command = new Command("up") { RoleOptions.TokenFile(), AdmissionFlags.Disabled };
        Array.ForEach<Action<Command>>(
            [AccessFlags.AddTo, AuditFlags.AddTo, EncryptionFlags.AddTo, FlowFlags.AddTo], add => add(command));
        Assert.That(SharedFlags.OfRequests, Is.EquivalentTo(command.Options.Select(static one => one.Name)));
    }

    [TestCase("--service-account-issuer=https://new --service-account-issuer=https://old")]
    [TestCase("--audit-policy-file=/policy.yaml --audit-log-path=- --anonymous-auth=false")]
    public void Rules_ArePassedAsTheyWereGiven(string line) =>
        Assert.That(SharedFlags.Read(Parse(line)), Is.EqualTo(line.Split(' ')));

    [TestCase("--a=1\n--b=2", "--b=2\n--a=1", "--a=1\n--b=2")]
    [TestCase("", "", "")]
    [TestCase("--a=1", "--a=2", "--a=1", "--a is one way on m1, m3; another on m2")]
    [TestCase("", "--a=1", "--a=1", "--a is one way on m2, m3; missing on m1")]
    public void Differences_NameFlagsAndMasters(string first, string second, string third, params string[] expected) =>
        Assert.That(
            RuleComparison.FindDifferences(
                new Dictionary<string, string> { ["m3"] = third, ["m1"] = first, ["m2"] = second }),
            Is.EqualTo(expected));

    [Test]
    public void Master_NeedsTheFilesOfTheCluster_UntilItGivesThemUp()
    {
        var master = new MachineFile
        {
            IsMaster = true,
            HasJoined = true,
            Name = "m2",
            Address = "10.0.0.2",
            Servers = [],
            Introducers = [],
            Flags = ["--api-port=1", "--audit-policy-file=/no/such"],
        };
        Assert.That(
            () => InheritedFlags.RequireFiles("", master, master.Flags),
            Throws.TypeOf<IOException>().With.Message.Contains("finds no file /no/such"));
        Assert.That(InheritedFlags.Drop(master, ["audit-policy-file"]).Flags, Is.EqualTo(["--api-port=1"]));
        Assert.That(() => InheritedFlags.Drop(master, ["api-port"]), Throws.TypeOf<IOException>());
    }

    [TestCase("", 1)]
    [TestCase("=false", 0)]
    public void Reloading_WithoutAFile_IsAMistake(string value, int errors) =>
        Assert.That(Parse(EncryptionFlags.ReloadFlag + value).Errors, Has.Count.EqualTo(errors));

    private static ParseResult Parse(string line)
    {
        var command = new Command("up");
        UpFlags.AddTo(command);
        return command.Parse(line);
    }
}
