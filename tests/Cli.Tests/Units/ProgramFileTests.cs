using Keelson.Tools.Units;

namespace Keelson.Cli.Tests.Units;

/// <summary>Goal: the program's copy replaces only the service's former program.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class ProgramFileTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("keelson-program-").FullName;

    public ProgramFileTests() => File.WriteAllText(Source, "program");

    private string Source => Path.Combine(_folder, "unpacked");

    private string Target => Path.Combine(_folder, "keelson");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Test]
    public void Copy_OverAStrangersFiles_KeepsThemAll()
    {
        string[] names = [Target, $"{Target}.new", $"{Target}.before-setup-1"];
        Array.ForEach(names, static name => File.WriteAllText(name, name));

        string? kept = ProgramFile.Copy(Source, Target, isOurs: false);

        Assert.That(File.ReadAllText(Target), Is.EqualTo("program"));
        Assert.That(names.Skip(1).Prepend(kept!).Select(File.ReadAllText), Is.EqualTo(names));
    }

    [Test]
    public void Copy_OverAStrangersLink_KeepsTheLink([Values("unpacked", "nowhere", ".")] string goal)
    {
        File.CreateSymbolicLink(Target, goal);

        string? kept = ProgramFile.Copy(Source, Target, isOurs: false);

        Assert.That(new FileInfo(kept!).LinkTarget, Is.EqualTo(goal));
        Assert.That(new FileInfo(Target).LinkTarget, Is.Null);
    }

    [TestCase("the former release", true)]
    [TestCase("program", false)]
    public void Copy_OverTheServicesProgramOrItself_LeavesNothingBehind(string content, bool isOurs)
    {
        File.WriteAllText(Target, content);

        Assert.That(ProgramFile.Copy(Source, Target, isOurs), Is.Null);

        Assert.That(File.ReadAllText(Target), Is.EqualTo("program"));
        Assert.That(Directory.GetFiles(_folder), Is.EquivalentTo([Source, Target]));
    }
}
