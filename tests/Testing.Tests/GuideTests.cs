using Keelson.Support;

namespace Keelson.Testing.Tests;

/// <summary>Goal: the guide shows code that is run: the package's readme, and the sample's tests.</summary>
public sealed class GuideTests
{
    [Test]
    public void Examples_OfTheGuide_AreTestedCode()
    {
        string[] sources = ["src/Testing/README.md", "samples/Operator.Tests/GreeterTests.cs"];
        Assert.That(
            ManualPage.Read("docs/kubernetes/testing.md").Blocks("csharp").SelectMany(LinesOf)
                .Except(sources.SelectMany(static name => LinesOf(ManualPage.Read(name).Text))),
            Is.Empty);
    }

    private static string[] LinesOf(string text) => text.Split('\n', StringSplitOptions.TrimEntries);
}
