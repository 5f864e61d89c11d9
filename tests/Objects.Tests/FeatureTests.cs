namespace Keelson.Objects.Tests;

/// <summary>Goal: the manual's tables are the rows of <see cref="Feature"/>. A failure prints the right one.</summary>
public sealed class FeatureTests
{
    [Test]
    public void Manual_ListsWhatEachVersionAdds() => AssertTable(
        from feature in Feature.All
        where !feature.IsStrict
        select $"| {feature.Since} | {feature.Summary} | {(feature.IsGate ? $"`{feature.Name}` " : "")}|");

    [Test]
    public void Manual_ListsWhatLenientValidationAllows() =>
        AssertTable(from feature in Feature.All where feature.IsStrict select $"| {feature.Summary} |");

    [Test]
    public void EveryFeature_IsOnInANewCluster_AndOffInOneFromTheFirstReleases()
    {
        Assert.That(Feature.All.Where(FeatureSet.Newest.Has), Is.EqualTo(Feature.All));
        Assert.That(Feature.All.Where(new FeatureSet(KubernetesVersion.Oldest, ValidationMode.Lenient).Has), Is.Empty);
    }

    private static void AssertTable(IEnumerable<string> rows)
    {
        const string Name = "versions.md";
        using var page = new StreamReader(typeof(FeatureTests).Assembly.GetManifestResourceStream(Name)!);
        string table = string.Join('\n', rows);

        Assert.That(page.ReadToEnd().Contains($"---|\n{table}\n\n"), $"{Name} needs these rows:\n{table}");
    }
}
