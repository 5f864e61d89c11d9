using Keelson.Cli.Units;

namespace Keelson.Cli.Tests.Units;

/// <summary>Goal: no value reaches beyond its own setting.</summary>
public sealed class UnitFileTests
{
    private static readonly UnitPlan Plan = new("store", []) { Program = ["/bin/keelson"] };

    [Test]
    public void Variable_WithALineBreak_IsRefused() =>
        Assert.Throws<FormatException>(static () => UnitFile.Of(Plan with { Variables = ["A=b\nUser=other"] }));

    [Test]
    public void Directory_EndingInABackslash_KeepsTheNextLine() =>
        Assert.That(UnitFile.Of(Plan with { WorkingDirectory = "/5%\\" }), Does.Contain("Directory=/5%%\\/\n"));
}
