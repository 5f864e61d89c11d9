using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Keelson.Processes;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Tool;

/// <summary>Runs the real <c>keelson keys</c> in a folder of the test, with a temporary folder of its own.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
internal abstract class KeysFixture
{
    protected static StoreOptions Readable { get; } = new() { LocalAccess = LocalAccessMode.Read };

    protected static StoreOptions Writable { get; } = new() { LocalAccess = LocalAccessMode.ReadWrite };

    /// <summary>The native program if it is named, and otherwise the build beside this suite's.</summary>
    protected static string Program { get; } = FindProgram();

    protected string Root { get; } = Directory.CreateTempSubdirectory("keelson-test-").FullName;

    protected string Temporary => Directory.CreateDirectory(PathOf("t")).FullName;

    [TearDown]
    public void RemoveFolder() => Directory.Delete(Root, recursive: true);

    protected static string[] CommandOf(string program) =>
        program.EndsWith(".dll", StringComparison.Ordinal) ? ["dotnet", program, "keys"] : [program, "keys"];

    /// <summary>The names, times of change and contents of a folder and of all that is in it.</summary>
    protected static string[] Describe(string folder) =>
    [
        .. from entry in new DirectoryInfo(folder).GetFileSystemInfos("*", SearchOption.AllDirectories)
               .Append(new DirectoryInfo(folder))
           let hash = entry is FileInfo { Length: > 0 } ? SHA256.HashData(File.ReadAllBytes(entry.FullName)) : []
           orderby entry.FullName
           select $"{entry.FullName} {entry.LastWriteTimeUtc:O} {Convert.ToHexString(hash)}",
    ];

    /// <summary>Far more than a pipe holds, and than a page.</summary>
    protected static Task FillAsync(IKeelsonStore store) => store.ImportAsync(Enumerable.Range(0, 3000)
        .Select(static number => new KeyValuePair<Bytes, Bytes>($"many/{number:D4}", new string('v', 1000))));

    protected string PathOf(string name) => Path.Combine(Root, name);

    protected ProcessStartInfo Prepare(params string[] arguments) => PrepareAs(CommandOf(Program), arguments);

    protected ProcessStartInfo PrepareAs(string[] command, params string[] arguments) =>
        new(command[0], [.. command[1..], .. arguments])
        {
            WorkingDirectory = Root,
            StandardOutputEncoding = Encoding.UTF8,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            // Without diagnostics, the runtime has no files of its own in the temporary folder.
            Environment = { ["TMPDIR"] = Temporary, ["TMP"] = Temporary, ["DOTNET_EnableDiagnostics"] = "0" },
        };

    /// <summary>Returns the standard output of a command that must succeed.</summary>
    protected async Task<string> RunAsync(params string[] arguments) =>
        (await Subprocess.RunAsync(Prepare(arguments))).RequireSuccess();

    /// <summary>Returns the standard error of a command that must print nothing else.</summary>
    protected async Task<string> FailAsync(int exitCode, params string[] arguments)
    {
        ProcessResult result = await Subprocess.RunAsync(Prepare(arguments));
        Assert.That((result.ExitCode, result.Output), Is.EqualTo((exitCode, "")), result.Errors);
        return result.Errors;
    }

    protected async Task SaveAsync(KeyValueStore store, string name)
    {
        await using FileStream file = File.Create(PathOf(name));
        await store.SnapshotAsync(file);
    }

    private static string FindProgram()
    {
        var built = new DirectoryInfo(Path.GetDirectoryName(typeof(KeysFixture).Assembly.Location)!);
        return Environment.GetEnvironmentVariable("KEELSON_PROGRAM") is { Length: > 0 } named
            ? named
            : Path.GetFullPath($"{built.FullName}/../../Keelson.Cli/{built.Name}/keelson.dll");
    }
}
