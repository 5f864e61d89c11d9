using System.Diagnostics;
using Keelson.Base.Identity;
using Keelson.Processes;
using Keelson.Store;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Keelson.Embedding.Tests;

/// <summary>
/// Goal: a program of the first release runs with nothing but Keelson's own files beside it, and ends when its disk
/// fails. Method: it forbids itself to write files, and logs refusals as a worker does.
/// </summary>
public sealed class EarlierBinaryTests
{
    private const string Worker = """
        using System;
        using System.Runtime.InteropServices;
        using Keelson.Store;

        const int FileSizeLimit = 1, FileTooLarge = 25, Ignore = 1, CoreLimit = 4;
        AppContext.SetSwitch("Keelson.Store.ContinueAfterFailure", args[1] == "switch");
        var options = args[1] == "handler" ? new StoreOptions { Failed = _ => { } } : new StoreOptions() with { };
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
        {"runtimeOptions": {"framework": {"name": "Microsoft.NETCore.App", "version": "10.0.0"}}}
        """;

    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;

    [OneTimeSetUp]
    public void Compile()
    {
        string[] own = [typeof(KeyValueStore).Assembly.Location, typeof(Revision).Assembly.Location];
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

    [TestCase("handler")]
    [TestCase("switch")]
    public async Task FailedDisk_InAProgramThatSaysSo_EndsOnlyTheCalls(string how) =>
        Assert.That(await RunAsync(how), Is.EqualTo((0, "2\nStopped\n")));

    private async Task<(int ExitCode, string Printed)> RunAsync(string how)
    {
        ProcessResult worker = await Subprocess.RunAsync(
            new ProcessStartInfo("dotnet", ["Worker.dll", how, how]) { WorkingDirectory = _directory });
        return (worker.ExitCode, worker.Text);
    }
}
