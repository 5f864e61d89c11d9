using System.Text;
using Keelson.Cli.Commands;
using Keelson.Client;
using Keelson.Hosting.Clients;
using Keelson.Objects;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.Cli.Tests;

/// <summary>Goal: controllers and schedulers never write to a Keelson whose fields they do not know.</summary>
internal sealed class NewerClusterTests
{
    private const string Newer = "v1.99.0+keelson.9.0.0";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private string _kubeconfig = "";

    [SetUp]
    public void CreateFile() => _kubeconfig = Path.GetTempFileName();

    [TearDown]
    public void DeleteFile() => File.Delete(_kubeconfig);

    [TestCase(Newer, true)]
    [TestCase("v1.99.0", false)]
    [TestCase("v1.34.0+keelson.9.0.0", false)]
    [TestCase("unknown", false)]
    public void Version_IsRefused_OnlyOfANewerKeelson(string version, bool isRefused) => Assert.That(
        VersionGuard.FindRefusal(Encoding.UTF8.GetBytes(PageOf(version))) is not null, Is.EqualTo(isRefused));

    [Test]
    public async Task Commands_DoNotStart_InANewerCluster()
    {
        await using var server = new ScriptedServer { Body = PageOf(Newer) };
        await WriteKubeconfigAsync(server);
        foreach (System.CommandLine.Command command in new[] { ControllersCommand.Create(), SchedulerCommand.Create() })
        {
            int code = await command.Parse(["--kubeconfig", _kubeconfig]).InvokeAsync().WaitAsync(Patience);
            Assert.That(code, Is.EqualTo(1), command.Name);
        }
    }

    [Test]
    public async Task Work_Ends_WhenTheClusterIsRaised()
    {
        await using var server = new ScriptedServer { Body = PageOf($"v{KubernetesVersion.Newest}.0+keelson.9.0.0") };
        await WriteKubeconfigAsync(server);
        var clock = new FakeTimeProvider();
        var access = new ClientOptions { Kubeconfig = _kubeconfig };
        await using var session = new ClusterSession(ApiClient.Connect(access), access with { Time = clock });
        Task running = VersionGuard.RunAsync(
            session,
            stop =>
            {
                server.Body = PageOf(Newer);
                return Task.Delay(Timeout.Infinite, stop);
            },
            CancellationToken.None);
        using var deadline = new CancellationTokenSource(Patience);
        while (!running.IsCompleted)
        {
            clock.Advance(TimeSpan.FromSeconds(5));
            await Task.Delay(20, deadline.Token);
        }

        await Assert.ThatAsync(() => running, Throws.TypeOf<IOException>().With.Message.Contains(Newer));
    }

    private static string PageOf(string version) => $$"""{"gitVersion": "{{version}}"}""";

    private Task WriteKubeconfigAsync(ScriptedServer server) => File.WriteAllTextAsync(_kubeconfig, $$$"""
        current-context: c
        contexts: [{name: c, context: {cluster: c, user: u}}]
        clusters: [{name: c, cluster: {server: "{{{server.Url}}}", insecure-skip-tls-verify: true}}]
        users: [{name: u, user: {token: t}}]
        """);
}
