using System.Diagnostics;
using System.Security.Cryptography;
using Keelson.Client;
using Keelson.Objects.CoreV1;

namespace Keelson.Cli.Tests.Machines;

/// <summary>Machines m1, m2 and so on as processes, each with a loopback address and a directory of its own.</summary>
internal sealed class LoopbackMachines : IDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(90);

    private readonly string _root = Directory.CreateTempSubdirectory("keelson-machines-").FullName;

    /// <summary>No other test has these addresses, so no port has to be chosen.</summary>
    private readonly string _network =
        $"127.{RandomNumberGenerator.GetInt32(16, 255)}.{RandomNumberGenerator.GetInt32(255)}";

    private readonly List<(int Machine, KeelsonProcess Process)> _started = [];

    /// <summary>The last process of a machine.</summary>
    public KeelsonProcess this[int machine] => _started.FindLast(entry => entry.Machine == machine).Process;

    /// <summary>The last byte of the address of machines that have moved.</summary>
    public Dictionary<int, int> Moved { get; } = [];

    public string AddressOf(int machine) => $"{_network}.{Moved.GetValueOrDefault(machine, machine)}";

    public string DirectoryOf(int machine) => Path.Combine(_root, $"m{machine}");

    public ApiClient ClientOf(int machine) =>
        ApiClient.FromKubeconfig(Path.Combine(DirectoryOf(machine), "admin.kubeconfig"));

    /// <summary>Runs <c>keelson up</c> so that others can join.</summary>
    public Task UpAsync(int machine, params string[] flags) => Start(
        machine,
        [
            "up", "--bind-address", AddressOf(machine), "--api-port", "26443", "--peer-port", "22380",
            "--hostname-override", $"m{machine}", .. flags,
        ]).WaitForLineAsync("Ctrl+C");

    /// <summary>The words that <c>keelson token create</c> prints, from "join" on.</summary>
    public async Task<string[]> CreateLineAsync(int master, params string[] flags)
    {
        (int code, string text) = await RunAsync(master, ["token", "create", .. flags]);
        Assert.That(code, Is.Zero, text);
        string line = text.Split('\n').Single(static item => item.StartsWith("keelson join", StringComparison.Ordinal));
        return line.Split(' ')[1..];
    }

    /// <summary>What a master adds to its line.</summary>
    public string[] FlagsOf(int machine) =>
    [
        "--hostname-override", $"m{machine}", "--advertise-address", AddressOf(machine),
        "--container-runtime-endpoint", "",
    ];

    public Task JoinAsync(int machine, params string[] line) =>
        Start(machine, [.. line, .. FlagsOf(machine)]).WaitForLineAsync("Ctrl+C");

    public KeelsonProcess Start(int machine, params string[] words)
    {
        var process = KeelsonProcess.Start([.. words, "--data-dir", DirectoryOf(machine)]);
        _started.Add((machine, process));
        return process;
    }

    /// <summary>Types a command on a machine, and waits for its end.</summary>
    public async Task<(int Code, string Text)> RunAsync(int machine, params string[] words)
    {
        using var process = KeelsonProcess.Start([.. words, "--data-dir", DirectoryOf(machine)]);
        return (await process.WaitForExitAsync(), process.Text);
    }

    /// <summary>Types a command, which must end with that code and print those parts.</summary>
    public async Task ExpectAsync(int machine, string[] words, int code, params string[] parts)
    {
        (int found, string text) = await RunAsync(machine, words);
        Array.ForEach(parts, part => Assert.That(text, Does.Contain(part)));
        Assert.That(found, Is.EqualTo(code), text);
    }

    /// <summary>Asks until the condition holds; servers may fail meanwhile.</summary>
    public async Task UntilAsync(string what, Func<Task<bool>> ask)
    {
        string error = "";
        for (var waited = Stopwatch.StartNew(); waited.Elapsed < WaitTimeout; await Task.Delay(50))
        {
            try
            {
                if (await ask())
                {
                    return;
                }
            }
            catch (Exception exception) when (exception is ApiException or HttpRequestException or IOException)
            {
                error = exception.Message;
            }
        }

        Assert.Fail($"{what} did not happen. {error}\n"
            + string.Concat(_started.Select(static entry => $"m{entry.Machine}:\n{entry.Process.Text}")));
    }

    /// <summary>Creates the pod default/cook through a master, and waits until it runs in a real container.</summary>
    public async Task RunPodAsync(int master, bool? mountsToken = null)
    {
        ApiClient client = ClientOf(master);
        var pod = new Pod { Metadata = { Name = "cook", Namespace = "default" } };
        pod.Spec.Containers = [new() { Name = "main", Image = TestContainerd.Image, Command = ["sleep", "1000"] }];
        pod.Spec.AutomountServiceAccountToken = mountsToken;
        pod.Spec.TerminationGracePeriodSeconds = 1;
        await UntilAsync("the pod's creation", async () => await client.CreateAsync(pod) is not null);
        await UntilAsync(
            "the pod's start", async () => (await client.GetAsync<Pod>("default", "cook")).Status.Phase == "Running");
    }

    public void Dispose()
    {
        _started.ForEach(static entry => entry.Process.Dispose());
        Directory.Delete(_root, recursive: true);
    }
}
