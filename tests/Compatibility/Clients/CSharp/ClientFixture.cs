using k8s;
using k8s.Autorest;
using k8s.Models;
using Keelson.Compatibility.Kubectl;

namespace Keelson.Compatibility.Clients.CSharp;

/// <summary>Gives each test a client and a namespace of its own.</summary>
internal abstract class ClientFixture
{
    protected Kubernetes Client { get; private set; } = null!;

    protected string Namespace { get; private set; } = "";

    [SetUp]
    public async Task EnterAsync()
    {
        Client = Connect(SharedServer.Process);
        V1Namespace created = await Client.CoreV1.CreateNamespaceAsync(
            new V1Namespace { Metadata = new V1ObjectMeta { GenerateName = "test-" } });
        Namespace = created.Name();
    }

    [TearDown]
    public void Leave() => Client.Dispose();

    /// <summary>Connects with the kubeconfig that the server wrote, which has a client certificate.</summary>
    protected static Kubernetes Connect(ApiServerProcess server) =>
        new(KubernetesClientConfiguration.BuildConfigFromConfigFile(server.AdminKubeconfig));

    protected Task<V1ConfigMap> CreateMapAsync(string name, string tier = "front") =>
        Client.CoreV1.CreateNamespacedConfigMapAsync(
            new V1ConfigMap
            {
                Metadata = new V1ObjectMeta
                {
                    Name = name,
                    Labels = new Dictionary<string, string> { ["tier"] = tier },
                },
                Data = new Dictionary<string, string> { ["value"] = "1" },
            },
            Namespace);

    protected Task<V1Deployment> CreateDeploymentAsync(string name)
    {
        var labels = new Dictionary<string, string> { ["app"] = name };
        return Client.AppsV1.CreateNamespacedDeploymentAsync(
            new V1Deployment
            {
                Metadata = new V1ObjectMeta { Name = name, Labels = labels },
                Spec = new V1DeploymentSpec
                {
                    Selector = new V1LabelSelector { MatchLabels = labels },
                    Template = new V1PodTemplateSpec
                    {
                        Metadata = new V1ObjectMeta { Labels = labels },
                        Spec = new V1PodSpec { Containers = [new V1Container { Name = name, Image = "web:1" }] },
                    },
                },
            },
            Namespace);
    }

    /// <summary>Requires that the server refuses a call, and returns the Status in its response.</summary>
    protected static async Task<V1Status> RefusalOfAsync(Func<Task> call)
    {
        HttpOperationException refused = (await Assert.ThrowsAsync<HttpOperationException>(call))!;
        V1Status status = KubernetesJson.Deserialize<V1Status>(refused.Response.Content);
        Assert.That(status.Code, Is.EqualTo((int)refused.Response.StatusCode));
        return status;
    }
}
