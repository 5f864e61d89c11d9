using Keelson.Client.Events;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.RbacV1;
using Keelson.Operators;
using Keelson.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Keelson.Testing.Tests.Operators;

/// <summary>Goal: an operator's manifests apply, and give it the rights that it needs and no others.</summary>
[Category("Long")]
public sealed class ShippingTests : ClusterFixture
{
    private const string Surroundings = """
        {apiVersion: v1, kind: Namespace, metadata: {name: sea}}
        ---
        {apiVersion: v1, kind: Secret, metadata: {name: orders, namespace: sea}}
        ---
        apiVersion: v1
        kind: Namespace
        metadata: {name: home, labels: {pod-security.kubernetes.io/enforce: restricted}}
        """;

    private readonly RecordingLoggers _warnings = new();

    private ApiClient Account => Cluster.CreateClient("system:serviceaccount:home:captain");

    [Test]
    public async Task Operator_WithOnlyItsManifests_Works([Values(null, "sea")] string? watched)
    {
        using IHost host = await InstallAsync(watched);
        Deployment running = await Cluster.WaitForConditionAsync<Deployment>("home", "captain", "Available");
        PodSpec pod = running.Spec.Template.Spec;
        Assert.That((pod.ServiceAccountName, running.Spec.RevisionHistoryLimit), Is.EqualTo(("captain", 3)));
        Assert.That(pod.Containers![0].LivenessProbe!.HttpGet!.Path, Is.EqualTo("/healthz"));
        // The operator must also be able to install the definition by itself.
        await Client.DeleteAsync(Voyage.Describe());
        await Cluster.WaitForDeletionAsync<CustomResourceDefinition>("", "voyages.example.com");
        await host.StartAsync();

        await Client.CreateAsync(new Voyage { Metadata = { Namespace = "sea", Name = "one" }, Spec = new("Oslo") });
        await Cluster.WaitForAsync<Voyage>("sea", "one", static voyage => voyage.Status?.Log == "orders");
        await Cluster.WaitUntilAsync(
            cancel => Client.ListAsync<Event>("sea", null, cancel), static events => events.Items.Count > 0);
        await Client.DeleteAsync<Voyage>("sea", "one");
        await Cluster.WaitForDeletionAsync<Voyage>("sea", "one");
        await host.StopAsync();

        Assert.That(_warnings.Lines, Is.Empty);
        Assert.That((await Client.GetAsync<Lease>("home", "captain")).Spec.HolderIdentity, Is.Null.Or.Empty);
        CustomResourceDefinition foreign = Voyage.Describe();
        (foreign.Metadata.Name, foreign.Spec.Group) = ("voyages.example.org", "example.org");
        await ExpectForbiddenAsync(() => Account.InstallAsync(foreign));
        await ExpectForbiddenAsync(() => Account.ListAsync<Secret>("sea"));
        await ExpectForbiddenAsync(() => Account.DeleteAsync<Voyage>("sea", "one"));
        await ExpectForbiddenAsync(() => Account.GetAsync<Lease>("home", "other"));
        if (watched is not null)
        {
            await ExpectForbiddenAsync(() => Account.ListAsync<ConfigMap>("home"));
        }
    }

    [Test]
    public async Task Health_WhileRightsAreMissing_IsDegraded()
    {
        using IHost host = await InstallAsync("sea");
        HealthCheckService health = host.Services.GetRequiredService<HealthCheckService>();
        Assert.That((await health.CheckHealthAsync()).Status, Is.EqualTo(HealthStatus.Unhealthy));
        await host.StartAsync();

        await Client.DeleteAsync<RoleBinding>("sea", "operator:home:captain");
        await Cluster.ExpireWatchesAsync();
        HealthReport report =
            await Cluster.WaitUntilAsync(health.CheckHealthAsync, static it => it.Status == HealthStatus.Degraded);
        Assert.That(report.Entries["operator"].Description, Does.Contain("forbidden"));

        await Cluster.ApplyAsync(ManifestsOf(host));
        await Cluster.WaitUntilAsync(health.CheckHealthAsync, static it => it.Status == HealthStatus.Healthy);
        await host.StopAsync();
        Assert.That((await health.CheckHealthAsync()).Status, Is.EqualTo(HealthStatus.Unhealthy));
    }

    [Test]
    public async Task Manifests_WithoutTheElection_ApplyOverThoseWithIt()
    {
        using IHost elected = await InstallAsync("sea");
        using IHost alone = new HostBuilder().ConfigureServices(static each => each.AddOperator("captain")).Build();
        using var yaml = new StringWriter();
        alone.WriteOperatorManifests(yaml, new() { Image = "captain:2", Namespace = "home" });

        await Cluster.ApplyAsync(yaml.ToString());

        Assert.That((await Client.GetAsync<Deployment>("home", "captain")).Spec.Strategy.Type, Is.EqualTo("Recreate"));
    }

    [Test]
    public void Manifests_ThatCannotRun_NameAllMistakes()
    {
        using IHost host = new HostBuilder().ConfigureServices(static services => services.AddOperator("a")).Build();
        var wrong = new OperatorDeployment { Image = "", Namespace = "A", Replicas = 2, HealthPath = "healthz" };

        Assert.That(
            () => host.WriteOperatorManifests(TextWriter.Null, wrong),
            Throws.ArgumentException.With.Message.Match("Image.*Namespace.*LeaderElection.*HealthPath"));
        Assert.That(static () => new ServiceCollection().AddOperator("a").Allow<Pod>("a, b"), Throws.ArgumentException);
    }

    private static async Task ExpectForbiddenAsync(Func<Task> call) =>
        Assert.That(await MessageOfAsync<ApiException>(call), Does.Contain("forbidden"));

    private static string ManifestsOf(IHost host)
    {
        using var yaml = new StringWriter();
        host.WriteOperatorManifests(yaml, new()
        {
            Image = "captain:1",
            Namespace = "home",
            Replicas = 2,
            HealthPath = "/healthz",
            Configure = static deployment => deployment.Spec.RevisionHistoryLimit = 3,
        });
        return yaml.ToString();
    }

    private async Task<IHost> InstallAsync(string? watched)
    {
        IHost host = new HostBuilder()
            .ConfigureLogging(logging => logging.AddProvider(_warnings).SetMinimumLevel(LogLevel.Warning))
            .ConfigureServices(static services => services.AddHealthChecks().AddOperatorCheck())
            .ConfigureServices(services => services
                .AddSingleton(new ApiClient(Account.Connection) { DefaultNamespace = "home" })
                .AddSingleton(Cluster.Clock)
                .AddOperator("captain", options => (options.Namespace, options.LeaderElection) = (watched, true))
                .Install(Voyage.Describe()).Cache<Node>().Allow<Secret>("get")
                .For<Voyage>().Owns<ConfigMap>().FinalizeWith<Captain>("example.com/moor").ReconcileWith<Captain>())
            .Build();
        await Cluster.ApplyAsync(Surroundings);
        await Cluster.ApplyAsync(ManifestsOf(host));
        await SettleAsync();
        return host;
    }

    private sealed class Captain(ApiClient client, EventRecorder events) : IReconciler<Voyage>, IFinalizer<Voyage>
    {
        public async Task<ReconcileResult> ReconcileAsync(Voyage resource, CancellationToken cancellation)
        {
            var map = new ConfigMap { Metadata = resource.MetadataOfDependent() };
            await client.ApplyAsync(map, "captain", force: true, cancellation);
            resource.Status = new((await client.GetAsync<Secret>("sea", "orders", cancellation)).Metadata.Name);
            events.Normal(await client.UpdateStatusAsync(resource, cancellation), "Sailed", "under way");
            return ReconcileResult.Done;
        }

        public Task<ReconcileResult> FinalizeAsync(Voyage resource, CancellationToken cancellation) =>
            Task.FromResult(ReconcileResult.Done);
    }
}
