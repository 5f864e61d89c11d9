using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Keelson.Processes;
using Keelson.Support;

namespace Keelson.Package.Tests.Releases;

/// <summary>
/// The examples of the release within their surroundings; the head of programs.txt explains that file. They form one
/// project and run in one process, since a process for each would compile the libraries again each time.
/// </summary>
internal sealed partial class ExamplePrograms
{
    private const string Marker = "== ";

    private const string Runner = $$"""
        string root = Directory.GetCurrentDirectory();
        foreach ((string name, Func<string[], Task> run) in Examples.All.Programs)
        {
            Console.WriteLine($"{{Marker}}{name}");
            Directory.SetCurrentDirectory(Directory.CreateDirectory($"{root}/work/{Guid.NewGuid()}").FullName);
            try
            {
                await run([]).WaitAsync(TimeSpan.FromMinutes(2));
                Console.WriteLine("{{End}}");
            }
            catch (Exception exception)
            {
                Console.WriteLine(exception);
            }
        }
        """;

    private const string End = "the program has ended";

    private readonly Dictionary<string, string> _examples = Recording.ReadSections("examples.txt");
    private readonly Dictionary<string, string> _programs = Recording.ReadSections("programs.txt");

    /// <summary>It takes the place of the pages' network 10.0.0.0/24. No other test has these addresses.</summary>
    private readonly string _network =
        $"127.{RandomNumberGenerator.GetInt32(200, 255)}.{RandomNumberGenerator.GetInt32(255)}.";

    public IEnumerable<string> Names =>
        _programs.Where(static each => !HasOnlyTypes(each)).Select(static each => each.Key);

    /// <summary>The examples that no program shows.</summary>
    public IEnumerable<string> Unused => _examples.Where(static each => !HasOnlyTypes(each))
        .Select(static each => each.Key).Except(_programs.Values.SelectMany(static text => Read(text, "show")));

    /// <summary>The lines that a program must print in this order, perhaps among others.</summary>
    public IEnumerable<string> ExpectedOf(string name) => Read(_programs[name], "prints").Append(End);

    public void WriteSources(string folder)
    {
        foreach ((string name, string text) in _examples.Concat(_programs).Where(HasOnlyTypes))
        {
            Write(name, text);
        }

        foreach ((int index, string name) in Names.Index())
        {
            Write(name, Compose(_programs[name], $"Examples.P{index}"));
        }

        IEnumerable<string> entries = Names.Select(static (name, index) => $"(\"{name}\", P{index}.Example.RunAsync)");
        Write("Runner", Runner);
        Write("All", $$"""
            namespace Examples;
            static class All
            {
                public static readonly (string, Func<string[], Task>)[] Programs = [{{string.Join(", ", entries)}}];
            }
            """);

        void Write(string name, string text) => File.WriteAllText(
            Path.Combine(folder, $"{name.Replace('/', '-')}.cs"),
            text.Replace("10.0.0.", _network, StringComparison.Ordinal));
    }

    /// <summary>Runs what was built in the folder, beside a store and a bucket.</summary>
    /// <returns>The lines that each program has printed.</returns>
    public async Task<Dictionary<string, string[]>> RunAsync(string folder)
    {
        string urls = $"https://{_network}1:2379,http://{_network}9:2379";
        using var bucket = new TestBucket();
        using var store = new RunningProgram(
            $"store --data-dir @/data --auto-tls --listen-client-urls {urls} --advertise-client-urls {urls}");
        await store.WaitUntilReadyAsync();
        var start = new ProcessStartInfo("dotnet", ["out/Program.dll"]) { WorkingDirectory = folder };
        // No example may find the account, the cluster or the proxy of whoever runs the tests.
        foreach (string name in start.Environment.Keys.Where(static name => Foreign().IsMatch(name)).ToList())
        {
            start.Environment.Remove(name);
        }

        start.Environment["HOME"] = folder;
        start.Environment["AWS_ENDPOINT_URL"] = $"{bucket.Url}";
        start.Environment["AWS_ACCESS_KEY_ID"] = start.Environment["AWS_SECRET_ACCESS_KEY"] = "example";
        start.Environment["AWS_EC2_METADATA_DISABLED"] = "true";
        start.Environment["ASPNETCORE_URLS"] = "http://127.0.0.1:0";
        start.Environment["DOTNET_hostBuilder__reloadConfigOnChange"] = "false";
        start.Environment["Logging__LogLevel__Default"] = "Error";
        start.Environment["STORE_AUTHORITY"] = $"{store.Folder}/data/fixtures/client/cert.pem";
        ProcessResult result = await Subprocess.RunAsync(start);
        Assert.That(result.ExitCode, Is.Zero, result.Text);
        return $"\n{result.Output}".Split($"\n{Marker}").Skip(1).Select(static part => part.Split('\n'))
            .ToDictionary(static lines => lines[0], static lines => lines[1..]);
    }

    private static bool HasOnlyTypes(KeyValuePair<string, string> section) => Namespace().IsMatch(section.Value);

    private static IEnumerable<string> Read(string program, string directive) => Directive().Matches(program)
        .Where(match => match.Groups["name"].Value == directive).Select(static match => match.Groups["rest"].Value);

    /// <summary>Turns top-level statements into a method, with the usings above it and the records below.</summary>
    private string Compose(string program, string space)
    {
        string code = Directive().Replace(
            program, match => match.Groups["name"].Value == "show" ? _examples[match.Groups["rest"].Value] : "");
        foreach (string[] change in Read(program, "change").Select(static change => change.Split(" ==> ")))
        {
            Assert.That(code, Does.Contain(change[0]), "a #change in programs.txt finds nothing to change");
            code = code.Replace(change[0], change[1], StringComparison.Ordinal);
        }

        return $$"""
            {{string.Join('\n', Using().Matches(code).Select(static line => line.Value).Distinct())}}
            using static Examples.Around;
            namespace {{space}};
            static class Example
            {
                public static Task RunAsync(string[] args) => Task.Run(async () =>
                {
            {{Record().Replace(Using().Replace(code, ""), "")}}
                });
            }
            {{string.Join('\n', Record().Matches(code))}}
            """;
    }

    [GeneratedRegex("^#(?<name>show|change|prints) (?<rest>.*)$", RegexOptions.Multiline)]
    private static partial Regex Directive();

    [GeneratedRegex(@"^using [\w.]+;$", RegexOptions.Multiline)]
    private static partial Regex Using();

    [GeneratedRegex("^record .*$", RegexOptions.Multiline)]
    private static partial Regex Record();

    [GeneratedRegex("^namespace ", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    [GeneratedRegex("^(?:AWS_|KUBE|ASPNETCORE_)|_PROXY$", RegexOptions.IgnoreCase)]
    private static partial Regex Foreign();
}
