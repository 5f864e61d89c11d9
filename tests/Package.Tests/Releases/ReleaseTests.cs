namespace Keelson.Package.Tests.Releases;

/// <summary>Goal: a program or script that follows the user docs of the last release keeps working.</summary>
[Category("Long")]
public sealed class ReleaseTests
{
    /// <summary>Replaces the recording by what these sources show, as docs/tests.md describes.</summary>
    [OneTimeSetUp]
    public async Task RecordIfAskedAsync()
    {
        if (Environment.GetEnvironmentVariable("KEELSON_RECORD_RELEASE") is not { Length: > 0 } release)
        {
            return;
        }

        Assert.That(Recording.Release, Is.EqualTo(release), "rename the folder in testdata first");
        (List<string> routes, List<string> metrics) = await ServedSurface.ReadAsync(known: []);
        Recording.WriteList("routes.txt", routes);
        Recording.WriteList("metrics.txt", metrics);
        Recording.WriteList("flags.txt", await ReadFlagsAsync());
        Recording.WriteList("named-metrics.txt", UserManual.ReadMetrics());
        Recording.WriteList("names.txt", UserManual.ReadNames());
        Recording.WriteSections("examples.txt", UserManual.ReadExamples());
    }

    [Test]
    public async Task Examples_WithTodaysPackages_CompileAndPrintWhatTheyDid()
    {
        var programs = new ExamplePrograms();
        Assert.That(programs.Unused, Is.Empty, "give these examples their surroundings in programs.txt");
        string directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;
        try
        {
            string project = Directory.CreateDirectory(Path.Combine(directory, "examples")).FullName;
            programs.WriteSources(project);
            await BuildAsync(project, new PackageFeed(directory));

            Dictionary<string, string[]> printed = await programs.RunAsync(project);

            IEnumerable<string> failures =
                from name in programs.Names
                let missing = FindMissing(programs.ExpectedOf(name), printed[name])
                where missing is not null
                select $"{name}: expected the line '{missing}', found:\n{string.Join('\n', printed[name])}";
            RequireNone(failures, "these examples no longer work");
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    [Test]
    public async Task CommandsAndFlags_OfTheRelease_AreThere() =>
        RequireNone(FindLost("flags.txt", await ReadFlagsAsync()), "these commands and flags are gone");

    [Test]
    public async Task RoutesAndMetrics_OfTheRelease_AreServed()
    {
        (List<string> routes, List<string> metrics) = await ServedSurface.ReadAsync(Recording.ReadLines("routes.txt"));
        RequireNone(
            FindLost("routes.txt", routes).Concat(FindLost("metrics.txt", metrics)),
            "these routes and metrics are gone");
    }

    /// <summary>The names that the pages mention are compiled too, so that none of them can be hidden.</summary>
    private static async Task BuildAsync(string project, PackageFeed feed)
    {
        IEnumerable<string> names = Recording.ReadLines("names.txt").Select(static name => $"nameof({name}),\n");
        await File.WriteAllTextAsync(
            Path.Combine(project, "Names.cs"),
            $"static class NamesInPages {{ public static string[] All => [{string.Concat(names)}]; }}");
        IEnumerable<string> references = PackageFeed.Libraries
            .Select(static name => $"<PackageReference Include='{name}' Version='{PackageFeed.Version}' />")
            .Append($"<Reference Include='{typeof(TestAttribute).Assembly.Location}' />");
        PackageFeed.WriteProject(project, "Microsoft.NET.Sdk.Web", string.Concat(references));
        await feed.PackLibrariesAsync();
        await feed.BuildAsync(project);
    }

    private static async Task<IEnumerable<string>> ReadFlagsAsync() =>
        (await HelpPages.ReadAsync("keelson", Build.Keelson))
        .Concat(await HelpPages.ReadAsync("keelson-verify", Build.Verify));

    /// <summary>The first expected line that does not follow the ones before it; null if all do.</summary>
    private static string? FindMissing(IEnumerable<string> expected, string[] printed)
    {
        int next = 0;
        foreach (string line in expected)
        {
            next = Array.IndexOf(printed, line, next) + 1;
            if (next == 0)
            {
                return line;
            }
        }

        return null;
    }

    private static IEnumerable<string> FindLost(string file, IEnumerable<string> found)
    {
        string[] promised = Recording.ReadLines(file);
        Assert.That(promised, Is.Not.Empty, file);
        return promised.Except(found);
    }

    private static void RequireNone(IEnumerable<string> broken, string what)
    {
        if (string.Join('\n', broken) is { Length: > 0 } text)
        {
            Assert.Fail($"{what}, although users of release {Recording.Release} rely on them:\n{text}");
        }
    }
}
