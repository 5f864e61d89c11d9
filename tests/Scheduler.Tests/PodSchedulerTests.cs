using Keelson.Base.Seams;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Objects.MetaV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Scheduler.Tests;

/// <summary>Goal: decisions reach the API server, and what happens there reaches the scheduler.</summary>
[Category("Long")]
public sealed class PodSchedulerTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    private FailingRandom _random = null!;
    private TestServer _server = null!;
    private ApiClient _client = null!;
    private SharedInformers _informers = null!;
    private CancellationTokenSource _stop = null!;
    private Task _running = null!;

    [SetUp]
    public async Task StartAsync()
    {
        _server = await TestServer.StartAsync();
        _client = _server.Connect();
        _informers = new SharedInformers(_client, TimeProvider.System, NullLogger.Instance);
        _stop = new CancellationTokenSource();
        _random = new FailingRandom();
        // As the user that it is in a cluster: its role must suffice.
        _running = new PodScheduler(new SchedulerOptions
        {
            Client = _server.Connect("system:kube-scheduler", "system:authenticated"),
            Informers = _informers,
            Random = _random,
        }).RunAsync(_stop.Token);
    }

    [TearDown]
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _running;
        await _informers.DisposeAsync();
        await _server.DisposeAsync();
        _stop.Dispose();
    }

    [Test]
    public async Task Pod_WaitsForANode_AndSaysWhy_ThenIsBound()
    {
        Pod pod = await _client.CreateAsync(Samples.Pod("cpu=2"));
        Pod waiting = await WaitAsync(pod, static seen => ConditionOf(seen)?.Reason == "Unschedulable");
        await _client.CreateAsync(Samples.Node("small", cpu: "1"));
        await _client.CreateAsync(Samples.Node("large", cpu: "4"));
        Pod bound = await WaitAsync(pod, static seen => seen.Spec.NodeName.Length > 0);
        Assert.Multiple(() =>
        {
            Assert.That(ConditionOf(waiting)!.Message, Is.EqualTo("no nodes available to schedule pods"));
            Assert.That(bound.Spec.NodeName, Is.EqualTo("large"));
            Assert.That(ConditionOf(bound)!.Status, Is.EqualTo("True"));
        });
        ObjectList<Event> events = await WaitForEventAsync(pod, "Scheduled");
        Assert.That(events.Items.Select(static item => item.Reason), Does.Contain("FailedScheduling"));
    }

    [Test]
    public async Task Pod_WhoseBindingIsRefused_SaysWhy_AndIsBoundLater()
    {
        ValidatingWebhookConfiguration broken = await _client.CreateAsync(
            Samples.Read<ValidatingWebhookConfiguration>("""
            {'metadata':{'name':'broken'},'webhooks':[{'name':'broken.example.com','sideEffects':'None',
            'admissionReviewVersions':['v1'],'clientConfig':{'service':{'namespace':'none','name':'none'}},
            'rules':[{'apiGroups':[''],'apiVersions':['v1'],'operations':['CREATE'],'resources':['pods/binding']}]}]}
            """));
        await _client.CreateAsync(Samples.Node("only", cpu: "1"));
        Pod pod = await _client.CreateAsync(Samples.Pod(""));
        Pod refused = await WaitAsync(pod, static seen => ConditionOf(seen)?.Reason == "SchedulerError");
        string reason = ConditionOf(refused)!.Message;
        Assert.That(reason, Does.StartWith("running Bind plugin \"DefaultBinder\": ").And.Contain("broken.example"));
        await WaitForEventAsync(pod, "FailedScheduling");
        await _client.DeleteAsync(broken);
        Pod bound = await WaitAsync(pod, static seen => seen.Spec.NodeName.Length > 0);
        Assert.That(ConditionOf(bound)!.Status, Is.EqualTo("True"));
    }

    [Test]
    public async Task UrgentPod_RemovesALesserOne_AndTakesItsPlace()
    {
        await _client.CreateAsync(Samples.Node("only", cpu: "1"));
        Pod lesser = await _client.CreateAsync(Samples.Pod("cpu=800m"));
        await WaitAsync(lesser, static seen => seen.Spec.NodeName.Length > 0);
        Pod urgent = await _client.CreateAsync(
            Samples.Pod("cpu=800m", "'priorityClassName':'system-cluster-critical'"));
        Pod nominated = await WaitAsync(urgent, static seen => seen.Status.NominatedNodeName.Length > 0);
        // There is no node agent that would end the pod in its time.
        await _client.DeleteAsync(lesser, new DeleteOptions { GracePeriodSeconds = 0 });
        Pod bound = await WaitAsync(urgent, static seen => seen.Spec.NodeName.Length > 0);
        Assert.That((nominated.Status.NominatedNodeName, bound.Spec.NodeName), Is.EqualTo(("only", "only")));
        Assert.That(bound.Status.NominatedNodeName, Is.Empty, "the binding clears it");

        // The pod may become a victim itself before the scheduler has seen its binding.
        await _client.Connection.SendAsync(
            Writes.PodStatusPatch.Preempted(nominated, "other", TimeProvider.System), CancellationToken.None);
    }

    [Test]
    public async Task Pod_WaitsForItsClaim_ThenGoesToItsVolume_AndKeepsOthersFromIt()
    {
        const string Claim = "'volumes':[{'name':'data','persistentVolumeClaim':{'claimName':'hold'}}]";
        await _client.CreateAsync(Samples.Node("near", cpu: "1"));
        await _client.CreateAsync(Samples.Node("far", cpu: "8"));
        Pod pod = await _client.CreateAsync(Samples.Pod("cpu=500m", Claim));
        Pod waiting = await WaitForReasonAsync(pod, "persistentvolumeclaim \"hold\" not found");
        Assert.That(ConditionOf(waiting)!.ObservedGeneration, Is.EqualTo(1));
        await _client.CreateAsync(Samples.Read<PersistentVolumeClaim>("""
            {'metadata':{'name':'hold','namespace':'default','annotations':{'pv.kubernetes.io/bind-completed':'yes'}},
            'spec':{'accessModes':['ReadWriteOncePod'],
            'volumeName':'disk','resources':{'requests':{'storage':'1Gi'}}}}
            """));
        await WaitForReasonAsync(pod, "persistentvolume \"disk\" not found");
        await _client.CreateAsync(Samples.Read<PersistentVolume>("""
            {'metadata':{'name':'disk'},'spec':{'accessModes':['ReadWriteOncePod'],'capacity':{'storage':'1Gi'},
            'local':{'path':'/disk'},'claimRef':{'namespace':'default','name':'hold'},
            'nodeAffinity':{'required':{'nodeSelectorTerms':[{'matchExpressions':[
            {'key':'kubernetes.io/hostname','operator':'In','values':['near']}]}]}}}}
            """));
        Pod bound = await WaitAsync(pod, static seen => seen.Spec.NodeName.Length > 0);
        Assert.That(bound.Spec.NodeName, Is.EqualTo("near"));
        await WaitForReasonAsync(await _client.CreateAsync(Samples.Pod("", Claim)), "already in-use by another pod");
    }

    /// <summary>A pod that asked for a resource nobody had named once ended the scheduler.</summary>
    [Test]
    public async Task Pod_ThatFails_IsTriedAgain()
    {
        await _client.CreateAsync(Samples.Node("one", cpu: "4"));
        await _client.CreateAsync(Samples.Node("other", cpu: "4"));
        await WaitForNodesAsync(2);
        // Asked only where two nodes are as good.
        _random.Failures = 2;
        Pod pod = await _client.CreateAsync(Samples.Pod("cpu=1"));
        await WaitAsync(pod, static seen => seen.Spec.NodeName.Length > 0);
        Assert.That(_random.Failures, Is.Zero);
    }

    private static PodCondition? ConditionOf(Pod pod) =>
        pod.Status.Conditions?.Find(static condition => condition.Type == "PodScheduled");

    /// <summary>Pods may reach the scheduler before older nodes. One that fits nowhere tells what it knows.</summary>
    private async Task WaitForNodesAsync(int count)
    {
        using var limit = new CancellationTokenSource(Deadline);
        string reason = "";
        while (!reason.StartsWith($"0/{count} nodes", StringComparison.Ordinal))
        {
            Pod probe = await _client.CreateAsync(Samples.Pod("cpu=1000"), limit.Token);
            reason = ConditionOf(await WaitForReasonAsync(probe, "nodes"))!.Message;
            await _client.DeleteAsync(probe);
        }
    }

    private Task<Pod> WaitForReasonAsync(Pod pod, string part) =>
        WaitAsync(pod, seen => ConditionOf(seen)?.Message.Contains(part, StringComparison.Ordinal) == true);

    private async Task<Pod> WaitAsync(Pod pod, Func<Pod, bool> isReached)
    {
        using var limit = new CancellationTokenSource(Deadline);
        var one = new ListOptions { FieldSelector = $"metadata.name={pod.Metadata.Name}", ResourceVersion = "0" };
        await foreach (WatchEvent<Pod> next in _client.WatchAsync<Pod>("default", one, limit.Token))
        {
            if (isReached(next.Object))
            {
                return next.Object;
            }
        }

        throw new InvalidOperationException("the watch ended");
    }

    private async Task<ObjectList<Event>> WaitForEventAsync(Pod pod, string reason)
    {
        using var limit = new CancellationTokenSource(Deadline);
        var about = new ListOptions { FieldSelector = $"involvedObject.name={pod.Metadata.Name}" };
        while (true)
        {
            ObjectList<Event> events = await _client.ListAsync<Event>("default", about, limit.Token);
            if (events.Items.Any(item => item.Reason == reason))
            {
                return events;
            }

            await Task.Delay(20, limit.Token);
        }
    }

    private sealed class FailingRandom : IRandom
    {
        private readonly TestRandom _random = new(1);

        /// <summary>Further calls that fail.</summary>
        public int Failures { get; set; }

        public ulong Next() =>
            Failures == 0 ? _random.Next() : throw new InvalidOperationException($"{Failures--} more failures");
    }
}
