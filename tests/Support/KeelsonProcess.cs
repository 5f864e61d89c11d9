using System.Diagnostics;
using Keelson.Processes;

namespace Keelson.Support;

/// <summary>The real program in its own process; killed when disposed.</summary>
public sealed class KeelsonProcess : ChildProcess
{
    private KeelsonProcess(string program, IEnumerable<string> arguments)
        : base(new ProcessStartInfo(program, arguments))
    {
    }

    /// <summary>
    /// The words that start the program: the native one if KEELSON_PROGRAM names it, else the tests' own build.
    /// </summary>
    public static string[] Program { get; } = FindProgram();

    /// <summary>For a node that runs in the machine's own network, which tests leave alone.</summary>
    public static string[] WithoutNetwork { get; } =
        ["--pod-network", "none", "--service-proxy=false", "--network-policy=false", "--dns=false"];

    public static KeelsonProcess Start(params string[] arguments) =>
        new(Program[0], [.. Program[1..], .. arguments]);

    /// <summary>Starts a wrapper that replaces itself by the program, so that the process id stays the same.</summary>
    public static KeelsonProcess StartWrapped(string program, IEnumerable<string> arguments) =>
        new(program, arguments);

    /// <summary>
    /// A program of samples/, from where it was built: beside the tests lie only the packages that the tests' own
    /// frameworks lack.
    /// </summary>
    public static KeelsonProcess StartSample(string name, params string[] arguments)
    {
        var folder = new DirectoryInfo(TestContext.CurrentContext.TestDirectory);
        string project = $"Keelson.Samples.{name}";
        string program = Path.Combine(folder.Parent!.Parent!.FullName, project, folder.Name, $"{project}.dll");
        return new KeelsonProcess("dotnet", [program, .. arguments]);
    }

    public async Task<int> WaitForExitAsync() => (await WaitForEndAsync()).ExitCode;

    /// <summary>Sends SIGKILL.</summary>
    public Task KillAsync()
    {
        BeginKill();
        return WaitForEndAsync();
    }

    private static string[] FindProgram()
    {
        string? named = Environment.GetEnvironmentVariable("KEELSON_PROGRAM");
        string program = string.IsNullOrEmpty(named)
            ? Path.Combine(TestContext.CurrentContext.TestDirectory, "keelson.dll")
            : named;
        return program.EndsWith(".dll", StringComparison.Ordinal) ? ["dotnet", program] : [program];
    }
}
