using k8s;
using k8s.Models;
using Keelson.Processes;
using Keelson.Support;

namespace Keelson.Testing.Tests;

/// <summary>Goal: the kubeconfig works with KubernetesClient and kubectl.</summary>
[Category("Long")]
public sealed class OtherClientTests : ClusterFixture
{
    [Test]
    [Category("System")]
    public async Task Kubectl_SeesARollout()
    {
        const string WithoutPeers = "KEELSON_WITHOUT_PEERS";
        Assume.That(Environment.GetEnvironmentVariable(WithoutPeers), Is.Not.EqualTo("1"), $"{WithoutPeers} is set");
        await Cluster.ApplyAsync(Web);
        string[] flags = ["--kubeconfig", Cluster.KubeconfigPath, "--cache-dir", $"{Cluster.KubeconfigPath}.cache"];
        ProcessResult kubectl = await Subprocess.RunAsync(
            Path.Combine(ManualPage.Root, ".peers/bin/kubectl"),
            ["rollout", "status", "deployment/web", "--timeout=2m", .. flags]);
        Assert.That(kubectl.Output, Does.Contain("successfully rolled out"));
    }

    [Test]
    public async Task Client_RunsADeployment_AndItsTokensExpireByTheClock()
    {
        using var client =
            new Kubernetes(KubernetesClientConfiguration.BuildConfigFromConfigFile(Cluster.KubeconfigPath));
        await client.AppsV1.CreateNamespacedDeploymentAsync(KubernetesYaml.Deserialize<V1Deployment>(Web), "default");
        await Cluster.WaitUntilAsync(
            cancel => client.AppsV1.ReadNamespacedDeploymentAsync("web", "default", cancellationToken: cancel),
            static web => web.Status.ReadyReplicas == 1);
        string old = await IssueAsync();
        Assert.That(await IsValidAsync(old));

        await Cluster.AdvanceAsync(TimeSpan.FromDays(1));

        Assert.That((await IsValidAsync(old), await IsValidAsync(await IssueAsync())), Is.EqualTo((false, true)));

        async Task<string> IssueAsync() => (await client.CoreV1.CreateNamespacedServiceAccountTokenAsync(
            new() { Spec = new() { Audiences = [] } }, "default", "default")).Status.Token;

        async Task<bool> IsValidAsync(string token) => (await client.AuthenticationV1.CreateTokenReviewAsync(
            new() { Spec = new() { Token = token } })).Status.Authenticated == true;
    }
}
