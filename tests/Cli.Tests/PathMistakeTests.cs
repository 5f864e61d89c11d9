using System.Net;
using System.Net.Sockets;

namespace Keelson.Cli.Tests;

/// <summary>Goal: a wrong path gets one sentence that names its option and helps.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Native")]
public sealed class PathMistakeTests : IDisposable
{
    private const string Up = "up --api-port 0 --data-dir @/data";

    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [TestCase("up --data-dir ", "--data-dir")]
    [TestCase($"{Up} --token-auth-file ", "--token-auth-file")]
    [TestCase("apiserver --etcd-servers unix://@/none --data-dir ", "--data-dir")]
    [TestCase("scheduler --kubeconfig ", "--kubeconfig")]
    [TestCase("store verify ", "<data-dir>")]
    [TestCase("store snapshot status ", "<file>")]
    [TestCase("store snapshot restore @/file --data-dir ", "--data-dir")]
    [TestCase("import --data-dir @/data ", "<source>")]
    public async Task EmptyPath_IsAMistakeOfUsage(string line, string name) =>
        Assert.That(await RunAsync(line, exitCode: 2), Does.StartWith($"{name} takes a path, and got an empty one"));

    [TestCase("up --api-port 0 --data-dir @/file", "--data-dir takes a directory, and @/file is a file")]
    [TestCase("up --api-port 0 --data-dir @/file/below", "--data-dir takes a directory, and @/file is a file")]
    [TestCase($"{Up} --token-auth-file @/none", "--token-auth-file takes a file, and this user finds none at @/none")]
    [TestCase($"{Up} --token-auth-file @", "@ is a directory")]
    [TestCase($"{Up} --token-auth-file @/file", "line 1 of the token file")]
    [TestCase($"{Up} --encryption-provider-config @/file", "the encryption configuration is invalid")]
    [TestCase($"{Up} --container-runtime-endpoint unix://@/none", "@/none does not exist: start the runtime")]
    [TestCase($"{Up} --container-runtime-endpoint @/file", "nothing listens at @/file")]
    [TestCase("store verify @/file", "@/file is a file: expected a store's data directory")]
    public async Task UnusablePath_IsNamed_WithoutAdviceOnPorts(string line, string sentence) =>
        Assert.That(await RunAsync(line, exitCode: 1), Does.Contain(sentence).And.Not.Contain("--api-port"));

    [Test]
    public async Task PortInUse_GetsAdviceOnPorts()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        string line = $"up --data-dir @/data --api-port {((IPEndPoint)other.LocalEndpoint).Port}";
        Assert.That(await RunAsync(line, exitCode: 1), Does.Contain("--api-port chooses another port"));
    }

    /// <summary>In the line and in what it printed, @ stands for a directory that has one file.</summary>
    private async Task<string> RunAsync(string line, int exitCode)
    {
        await File.WriteAllTextAsync(Path.Combine(_directory, "file"), "hello");
        using var process = KeelsonProcess.Start(line.Replace("@", _directory, StringComparison.Ordinal).Split(' '));
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(exitCode), () => process.Text);
        return process.Text.Replace(_directory, "@", StringComparison.Ordinal);
    }
}
