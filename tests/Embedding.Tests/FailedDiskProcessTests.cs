using System.Diagnostics;
using Keelson.Base.Identity;
using Keelson.Processes;
using Keelson.Store;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.Extensions.Logging;

namespace Keelson.Embedding.Tests;

/// <summary>
/// Goal: a program ends when its disk fails, unless it handles that. Method: it forbids itself to write files, and logs
/// refusals as a worker does.
/// </summary>
public sealed class FailedDiskProcessTests
{
    private const string Worker = """
        using System;
        using System.Runtime.InteropServices;
        using Keelson.Store;

        const int FileSizeLimit = 1, FileTooLarge = 25, Ignore = 1, CoreLimit = 4;
        var options = args[1] == "handler" ? new StoreOptions { Failed = _ => { } } : new StoreOptions();
        await using var store = KeyValueStore.Open(args[0], options);
        Console.WriteLine((await store.PutAsync("a", "1")).Revision);
        signal(FileTooLarge, Ignore);
        setrlimit(CoreLimit, [0, 0]);
        setrlimit(FileSizeLimit, [0, 0]);
        try
        {
            await store.PutAsync("a", "2");
        }
        catch (StoreException exception)
        {
            Console.WriteLine(exception.Error);
        }

        [DllImport("libc")] static extern nint signal(int number, nint handler);
        [DllImport("libc")] static extern int setrlimit(int resource, ulong[] limits);
        """;

    private const string Runtime = """
        {"runtimeOptions": {"framework": {"name": "Microsoft.NETCore.App", "version": "11.0.0"}}}
        """;

    private static readonly Type[] Libraries = [typeof(KeyValueStore), typeof(Revision), typeof(ILogger)];

    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;

    [OneTimeSetUp]
    public void Compile()
    {
        string[] own = [.. Libraries.Select(static type => type.Assembly.Location)];
        string[] runtime = Directory.GetFiles(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "System.*.dll");
        var program = CSharpCompilation.Create(
            "Worker",
            [CSharpSyntaxTree.ParseText(Worker)],
            own.Concat(runtime).Select(static path => MetadataReference.CreateFromFile(path)));
        Assert.That(program.Emit(Path.Combine(_directory, "Worker.dll")).Diagnostics, Is.Empty);
        File.WriteAllText(Path.Combine(_directory, "Worker.runtimeconfig.json"), Runtime);
        Array.ForEach(own, path => File.Copy(path, Path.Combine(_directory, Path.GetFileName(path))));
    }

    [OneTimeTearDown]
    public void Delete() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task FailedDisk_WithTheDefaultOptions_EndsTheProcess()
    {
        (int exitCode, string printed) = await RunAsync("default");
        Assert.That(exitCode, Is.Not.Zero);
        Assert.That(printed, Does.StartWith("2\n").And.Contain("keelson: the store stopped: "));
    }

    [Test]
    public async Task FailedDisk_InAProgramWithAHandler_EndsOnlyTheCalls() =>
        Assert.That(await RunAsync("handler"), Is.EqualTo((0, "2\nStopped\n")));

    private async Task<(int ExitCode, string Printed)> RunAsync(string how)
    {
        ProcessResult worker = await Subprocess.RunAsync(
            new ProcessStartInfo("dotnet", ["Worker.dll", how, how]) { WorkingDirectory = _directory });
        return (worker.ExitCode, worker.Text);
    }
}
