using System.Text;
using Keelson.Client;
using Keelson.Etcd;
using Keelson.Hosting.Flags;
using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;
using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.Hosting.Tests.Status;

/// <summary>Goal: a master finds out whether its cluster does its work, and leaves nothing of that behind.</summary>
[Category("Long")]
internal sealed class MasterChecksTests : HostFixture
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    /// <summary>It stands still unless a test wants a check to time out.</summary>
    private readonly FakeTimeProvider _patience = new();

    [Test]
    public async Task Cluster_ThatWorks_Passes_AndKeepsNoTrace()
    {
        await using ControlPlaneHost host = await StartWithAccountsAsync(Options with { SimulatedNodes = 1 });

        CheckResult[] results = await CheckAsync(host);
        var services = new TrialServices(() => host.Admin, "m1", _patience);
        await services.WithdrawAsync((await services.OfferAsync(["n1=10.244.1.2:7"])).Results[0].Target);

        Assert.That(results.Select(static each => each.Outcome), Has.Exactly(5).EqualTo(CheckOutcome.Passed));
        var everything = new RangeCommand(KeyBounds.Prefix("/"u8.ToArray()));
        Assert.That(
            (await host.KeyValues.RangeAsync(everything, default)).Value!.Values
                .Select(static item => Encoding.UTF8.GetString([.. item.Key.Span, .. item.Value.Span])),
            Has.None.Contain("keelson-check-"));
    }

    [Test]
    public async Task Service_OfAnInterruptedCheck_Lapses_AndOneOfAKilledMasterGoesWithTheNext()
    {
        await using ControlPlaneHost host = await StartWithAccountsAsync(Options);
        async Task<int> CountAsync() => (await host.Admin.ListAsync<Service>("kube-system")).Items
            .Count(static each => each.Metadata.Name.StartsWith("keelson-check-", StringComparison.Ordinal));

        await new TrialServices(() => host.Admin, "m1", new FakeTimeProvider()).OfferAsync(["n1=10.244.1.2:7"]);
        CheckPage offer = await new TrialServices(() => host.Admin, "m1", _patience).OfferAsync(["n1=10.244.1.2:7"]);
        Assert.That((offer.Echoes.Count, await CountAsync()), Is.EqualTo((1, 2)));

        _patience.Advance(CheckPages.Lapse);

        await AdvanceUntilAsync(Step, async () => await CountAsync() == 0);
        Assert.That((await host.Admin.ListAsync<Objects.DiscoveryV1.EndpointSlice>("kube-system")).Items, Is.Empty);
    }

    [Test]
    public async Task DefaultBinding_ThatIsDeleted_IsNamed()
    {
        await using ControlPlaneHost host = await StartWithAccountsAsync(Options);

        await host.Admin.DeleteAsync<Objects.RbacV1.ClusterRoleBinding>("", "system:discovery");

        CheckResult result = await DefaultRoles.CheckAsync(host.Admin, default);
        Assert.That(result.Detail, Is.EqualTo("the ClusterRoleBinding system:discovery"));
    }

    [Test]
    public async Task Scheduler_ThatDoesNothing_Fails()
    {
        await using ControlPlaneHost host = await StartWithAccountsAsync(Options with { HasScheduler = false });
        Task<CheckResult[]> checking =
            new MasterChecks(host.Admin, "m1", _patience).TryWorkAsync(ClusterSettings.Default);
        await AdvanceUntilAsync(Step, async () => (await host.Admin.ListAsync<Pod>()).Items.Count == 1);
        await AdvanceUntilAsync(Step, async () => (await host.Admin.ListAsync<ReplicaSet>()).Items.Count == 0);

        _patience.Advance(CheckPages.Patience);

        Assert.That((await checking)[^1].Detail, Is.EqualTo("a new pod got no decision in 15 s"));
        Assert.That((await host.Admin.ListAsync<Pod>()).Items, Is.Empty);
    }

    [TestCase("pods", CheckKinds.Admission, "Pod")]
    [TestCase("services", CheckKinds.Admission, "Service")]
    [TestCase("secrets", CheckKinds.Webhook, "gone.example.com")]
    public async Task Webhook_ThatIsDown_Fails_ButAQuotaDoesNot(string resource, string kind, string target)
    {
        await using ControlPlaneHost host = await StartWithAccountsAsync(Options);
        await host.Admin.CreateAsync(new ResourceQuota
        {
            Metadata = { Namespace = "kube-system", Name = "none" },
            Spec = { Hard = new() { ["pods"] = Objects.Quantity.Of(0) } },
        });
        await AdvanceUntilAsync(Step, async () => (await CheckAsync(host))[^1].Outcome == CheckOutcome.Skipped);
        Assert.That((await CheckAsync(host)).Where(static each => each.Outcome == CheckOutcome.Failed), Is.Empty);

        await host.Admin.CreateAsync(new ValidatingWebhookConfiguration
        {
            Metadata = { Name = "gone" },
            Webhooks =
            [
                new()
                {
                    Name = "gone.example.com",
                    AdmissionReviewVersions = ["v1"],
                    SideEffects = "None",
                    ClientConfig = { Service = new() { Namespace = "policies", Name = "absent" } },
                    Rules =
                    [
                        new() { Operations = ["*"], ApiGroups = [""], ApiVersions = ["v1"], Resources = [resource] },
                    ],
                },
            ],
        });

        await AdvanceUntilAsync(Step, async () =>
            (await CheckAsync(host))[1] is { Outcome: CheckOutcome.Failed } failure && failure.Kind == kind);
        CheckResult result = (await CheckAsync(host))[1];
        Assert.That(result.Target, Is.EqualTo(target));
        Assert.That(result.Detail, Does.Contain("absent"));
    }

    [Test]
    public async Task Service_WithoutPods_IsExpected_OnlyIfItSelectsAWorkload_AndLeftOut_IfIntended()
    {
        await using ControlPlaneHost host = await StartAsync(Options);
        Dictionary<string, string> web = new() { ["app"] = "web" };
        await host.Admin.CreateAsync(new Deployment
        {
            Metadata = { Namespace = "default", Name = "web" },
            Spec =
            {
                Replicas = 0,
                Selector = new() { MatchLabels = web },
                Template = { Metadata = { Labels = web }, Spec = { Containers = [new() { Name = "a", Image = "b" }] } },
            },
        });
        string[] names = ["intended", "port", "typo", "web"];
        foreach (string name in names)
        {
            await host.Admin.CreateAsync(new Service
            {
                Metadata =
                {
                    Namespace = "default",
                    Name = name,
                    Annotations = new() { ["status.keelson/intended"] = name == "intended" ? "true" : "false" },
                },
                Spec = { Selector = new() { ["app"] = name }, Ports = [new() { Port = 80 }] },
            });
        }

        List<EmptyService> empty = await EmptyService.ReadAsync(
            host.Admin, names.ToDictionary(name => new ObjectKey("default", name), name => name == "port"), default);

        Assert.That(
            empty.Select(static each => $"{each.Name.Name} {each.Lack}"),
            Is.EqualTo(["port Port", "typo Match", "web Replicas"]));
    }

    private async Task<CheckResult[]> CheckAsync(ControlPlaneHost host)
    {
        var checks = new MasterChecks(host.Admin, "m1", _patience);
        Task<CheckResult[]> work = checks.TryWorkAsync(ClusterSettings.Default);
        await AdvanceUntilAsync(Step, () => work.IsCompleted);
        return [await checks.TryApiAsync(), .. await work];
    }
}
