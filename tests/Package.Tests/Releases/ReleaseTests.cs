namespace Keelson.Package.Tests.Releases;

/// <summary>Goal: whatever a release offered to programs and scripts is still there.</summary>
public sealed class ReleaseTests
{
    private static readonly string Recordings = Path.Combine(Shell.Repository, "tests/Package.Tests/Releases/testdata");

    private static readonly Build Today = new(Environment.GetEnvironmentVariable("KEELSON_RELEASE_FILES"));

    [Test]
    [Category("Long")]
    public async Task Flags_OfEachRelease_AreThere() => Compare("flags.txt", await HelpPages.ReadAsync(Today));

    [Test]
    [Category("Long")]
    public async Task RoutesAndMetrics_OfEachRelease_AreServed()
    {
        IEnumerable<string> known = ReadLines("routes.txt").Select(static each => each.Line);
        (List<string> routes, List<string> metrics) = await ServedSurface.ReadAsync(Today, known);
        Assert.Multiple(() =>
        {
            Compare("routes.txt", routes);
            Compare("metrics.txt", metrics);
        });
    }

    private static IEnumerable<(string Release, string Line)> ReadLines(string file) =>
        from folder in Directory.GetDirectories(Recordings)
        where File.Exists(Path.Combine(folder, file))
        from line in File.ReadLines(Path.Combine(folder, file))
        select (Path.GetFileName(folder), line);

    private static void Compare(string file, IEnumerable<string> found)
    {
        HashSet<string> lines = [.. found];
        if (Environment.GetEnvironmentVariable("KEELSON_RECORD_RELEASE") is { Length: > 0 } release)
        {
            Record(release, file, lines);
        }

        List<(string Release, string Line)> promised = [.. ReadLines(file)];
        Assert.That(promised, Is.Not.Empty, $"no release has a {file}");
        IEnumerable<string> lost = promised.Where(each => !lines.Contains(each.Line))
            .Select(static each => $"release {each.Release}: {each.Line}");
        Assert.That(
            string.Join('\n', lost), Is.Empty, $"lines of {file} that no longer hold: keep the old form too");
    }

    private static void Record(string release, string file, HashSet<string> lines)
    {
        IEnumerable<string> earlier =
            ReadLines(file).Where(each => each.Release != release).Select(static each => each.Line);
        string[] added = [.. lines.Except(earlier).Order(StringComparer.Ordinal)];
        string folder = Directory.CreateDirectory(Path.Combine(Recordings, release)).FullName;
        File.WriteAllLines(Path.Combine(folder, file), added);
    }
}
