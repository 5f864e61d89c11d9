using Keelson.Hosting.Flags;
using Keelson.Tools.Units;

namespace Keelson.Cli.Tests.Units;

/// <summary>Goal: no value reaches beyond its own setting.</summary>
public sealed class UnitFileTests
{
    private static readonly UnitPlan Plan = new("store", []) { Program = ["/bin/keelson"] };

    [Test]
    public void Variable_WithALineBreak_IsRefused() =>
        Assert.Throws<FormatException>(static () => UnitFile.Of(Plan with { Variables = ["A=b\nUser=other"] }));

    [Test]
    public void Command_IsReadBackAsItWasWritten()
    {
        string[] flags = ["--tls-san", "a b", "--data-dir=/5% \"$HOME\"\\", "", "--dns=false"];
        var plan = new UnitPlan("up", FlagSet.Parse(flags))
        {
            Program = ["/opt/my tools/dotnet", "keelson.dll"],
            Directory = "/d",
        };
        string line = UnitFile.Of(plan).Split('\n').Single(static each => each.StartsWith("ExecStart=", default));

        InstalledUnit read = InstalledUnit.Parse(line)!;

        Assert.That((read.Program, read.Role), Is.EqualTo((plan.Program[0], "up")));
        Assert.That(read.Flags.ToWords(), Is.EqualTo(flags));
    }

    [Test]
    public void Directory_EndingInABackslash_KeepsTheNextLine() =>
        Assert.That(UnitFile.Of(Plan with { WorkingDirectory = "/5%\\" }), Does.Contain("Directory=/5%%\\/\n"));
}
