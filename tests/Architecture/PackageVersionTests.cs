using System.Text.RegularExpressions;

namespace Keelson.Architecture;

/// <summary>Goal: no package makes its users resolve a version that has a known advisory.</summary>
public sealed partial class PackageVersionTests
{
    /// <summary>CVE-2026-40372 covers 10.0.0 to 10.0.6, and NuGet picks the lowest version that is allowed.</summary>
    [Test]
    public void DataProtection_IsAboveItsAdvisory()
    {
        string version = DataProtection().Match(Repository.ReadText("Directory.Packages.props")).Groups[1].Value;
        Assert.That(Version.Parse(version), Is.GreaterThan(new Version(10, 0, 6)));
    }

    [GeneratedRegex(@"""Microsoft\.AspNetCore\.DataProtection"" Version=""([^""]+)""")]
    private static partial Regex DataProtection();
}
