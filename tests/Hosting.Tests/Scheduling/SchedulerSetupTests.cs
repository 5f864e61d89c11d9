using Keelson.Hosting.Clients;
using Keelson.Hosting.Scheduling;
using Keelson.Scheduler.Configuration;

namespace Keelson.Hosting.Tests.Scheduling;

/// <summary>
/// Goal: a KubeSchedulerConfiguration means what it does to kube-scheduler, or is refused by its field.
/// </summary>
internal sealed class SchedulerSetupTests : HostFixture
{
    [TestCase("profils: []", "profils: unknown field")]
    [TestCase("parallelism: many", "parallelism: the value has the wrong type")]
    [TestCase("profiles: [{}, {}]", "profiles: expected a different schedulerName")]
    [TestCase(
        "profiles: [{plugins: {score: {enabled: [{name: Coscheduling}]}}}]",
        "plugins.score: expected a plugin that is built in, found Coscheduling")]
    [TestCase(
        "profiles: [{plugins: {multiPoint: {disabled: [{name: '*'}]}}}]", "plugins.queueSort: expected PrioritySort")]
    [TestCase(
        "profiles: [{pluginConfig: [{name: NodeAffinity, args: {resources: []}}]}]",
        "args of NodeAffinity: expected [addedAffinity]")]
    [TestCase(
        "profiles: [{pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: Most}}}]}]",
        "scoringStrategy.type: expected")]
    [TestCase(
        "profiles: [{pluginConfig: [{name: NodeAffinity, args: {addedAffinity: "
        + "{requiredDuringSchedulingIgnoredDuringExecution: "
        + "{nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Is}]}]}}}}]}]",
        "addedAffinity: operator: ")]
    [TestCase("extenders: [{urlPrefix: 'http://a', prioritizeVerb: p}]", "weight: expected at least 1")]
    [TestCase("extenders: [{filterVerb: f}]", "extenders[0]: missing 'urlPrefix'")]
    [TestCase("leaderElection: {leaseDuration: 1s}", "leaderElection: expected")]
    public void File_WithAFault_IsRefused(string text, string expected) =>
        Assert.That(Assert.Throws<FormatException>(() => Read(text))!.Message, Does.StartWith(
            $"{Root}/config.yaml: {expected}"));

    [Test]
    public void Plugins_OfAnExtensionPoint_GoBeforeThoseOfAll()
    {
        SchedulerProfile profile = Read("""
            profiles:
            - plugins:
                multiPoint: {disabled: [{name: NodePorts}], enabled: [{name: ImageLocality, weight: 7}]}
                score: {disabled: [{name: '*'}], enabled: [{name: NodeResourcesFit, weight: 5}]}
                postFilter: {disabled: [{name: DefaultPreemption}]}
            """).Configuration.Profiles.Single();
        Assert.That((profile.DisabledFilters, profile.Preempts), Is.EqualTo((SchedulerPlugins.NodePorts, false)));
        Assert.That(profile.Weights, Is.EqualTo(
            new Dictionary<SchedulerPlugins, int> { [SchedulerPlugins.NodeResourcesFit] = 5 }));
    }

    [Test]
    public void Election_FollowsTheFile()
    {
        Assert.That(
            Read("leaderElection: {resourceName: mine}").Elect(Elections.For("usual"))!.Name, Is.EqualTo("mine"));
        Assert.That(Read("leaderElection: {leaderElect: false}").Elect(Elections.For("usual")), Is.Null);
    }

    private SchedulerSetup Read(string text)
    {
        File.WriteAllText(
            $"{Root}/config.yaml",
            $"apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n{text}");
        return SchedulerSetup.Read($"{Root}/config.yaml");
    }
}
