using Keelson.Controllers.Attachments;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Tests.Attachments;

/// <summary>Goal: from each state of a volume and of a node come the writes and events that upstream's have.</summary>
public sealed class AttachmentPlanTests
{
    private const string Name = AttachmentSamples.Name;
    private const string Multi = "Multi-Attach error for volume \"disk\" Volume is already ";
    private const string Failed = "AttachVolume.Attach failed for volume \"disk\" : ";

    // Pods are "node/name", or "node/name/namespace"; attachments are "node/state".
    [TestCase("ReadWriteOnce", "a/one", "", "a", "")]
    [TestCase("ReadWriteOnce", "a/one a/two", "", "a", "")]
    [TestCase("ReadWriteOnce", "a/one b/two", "", "a", Multi + "used by pod(s) one")]
    [TestCase("ReadWriteOncePod", "b/two", "a/attached", "",
        Multi + "exclusively attached to one node and can't be attached to another")]
    [TestCase("ReadWriteOnce", "b/two", "a/leaving", "",
        Multi + "exclusively attached to one node and can't be attached to another")]
    [TestCase("ReadWriteOnce", "a/one a/far/other b/two", "a/asked", "",
        Multi + "used by pod(s) one and 1 pod(s) in different namespaces")]
    [TestCase("ReadWriteMany", "a/one b/two c/three", "b/asked", "a c", "")]
    [TestCase("ReadOnlyMany", "a/one", "b/attached", "a", "")]
    [TestCase("ReadWriteOnce", "a/one", "a/attached", "", "AttachVolume.Attach succeeded for volume \"disk\" ")]
    [TestCase("ReadWriteOnce", "a/one", "a/refused", "", Failed + "no slot")]
    [TestCase("ReadWriteOnce", "a/one", "a/leaving", "", Failed + "volume attachment is being deleted")]
    [TestCase("ReadWriteOnce", "a/one", "a/late", "",
        Failed + "timed out waiting for external-attacher of hold.example CSI driver to attach volume 7")]
    public void Volume_IsAttachedWhereItMayBe(string mode, string pods, string attachments, string nodes, string told)
    {
        VolumeUse[] uses =
        [
            .. PartsOf(pods).Select(item => new VolumeUse(
                AttachmentSamples.PodOn(item[0], item[1], item.ElementAtOrDefault(2) ?? "default"),
                AttachmentSamples.Volume(mode))),
        ];
        VolumeAttachment[] there =
            [.. PartsOf(attachments).Select(item => AttachmentSamples.Attachment(item[0], item[1]))];
        (Plan plan, Dictionary<string, string> memory) =
            AttachPlan.Of(uses, there, new Dictionary<string, string>(), Samples.Now);
        Assert.That(
            string.Join(' ', plan.Writes.Select(static write => ((VolumeAttachment)write.Target).Spec.NodeName)),
            Is.EqualTo(nodes));
        Assert.That(string.Join('|', plan.Events.Select(static report => report.Message)), Is.EqualTo(told));
        Assert.That(AttachPlan.Of(uses, there, memory, Samples.Now).Plan.Events, Is.Empty, "each is said once");
    }

    [Test]
    public async Task RefusedAttachment_KeepsASharedVolumeFromNoOtherNode()
    {
        PersistentVolume volume = AttachmentSamples.Volume("ReadWriteMany");
        VolumeUse[] uses =
            [new(AttachmentSamples.PodOn("a", "one"), volume), new(AttachmentSamples.PodOn("b", "two"), volume)];
        Plan plan = AttachPlan.Of(uses, [], new Dictionary<string, string>(), Samples.Now).Plan;
        Assert.That(
            await RefusingServer.RequestsOfAsync(plan, $"Create {uses[0].AttachmentName}"),
            Has.Member($"Create {uses[1].AttachmentName}"));
    }

    [TestCase("attached needed", 0, "list 1", null)]
    [TestCase("attached needed listed", 0, "", null)]
    [TestCase("asked needed", 0, "", null)]
    [TestCase("leaving needed listed used", 0, "list 0", null)]
    [TestCase("none listed", 0, "list 0", null)]
    [TestCase("attached listed", 0, "list 0, detach", null)]
    [TestCase("refused", 0, "detach", null)]
    [TestCase("attached listed used", 9999, "", null, Description = "a node that is ready is waited for")]
    [TestCase("attached listed used down", 60, "", 300)]
    [TestCase("attached listed used down", 360, "list 0, detach", null)]
    [TestCase("attached needed listed used down", 9999, "", null)]
    [TestCase("attached listed used down out-of-service", 0, "list 0, detach", null)]
    [TestCase("attached gone", 0, "", 360)]
    [TestCase("attached gone", 360, "detach", null)]
    public void Node_LosesWhatItHasDoneWith(string state, int seconds, string writes, int? again)
    {
        string[] words = state.Split(' ');
        Node node = AttachmentSamples.Node("a", isReady: !words.Contains("down"));
        node.Status.VolumesInUse = words.Contains("used") ? [Name] : null;
        node.Status.VolumesAttached = words.Contains("listed") ? [new AttachedVolume { Name = Name }] : null;
        node.Spec.Taints = [new Taint { Key = $"node.kubernetes.io/{words[^1]}" }];
        Dictionary<string, VolumeAttachment> attachments =
            words[0] == "none" ? [] : new() { [Name] = AttachmentSamples.Attachment("a", words[0]) };
        HashSet<string> needed = words.Contains("needed") ? [Name] : [];
        var volumes = new NodeVolumes(words.Contains("gone") ? null : node, attachments, needed);
        Dictionary<string, TimeSpan> since =
            DetachPlan.Of(volumes, new Dictionary<string, TimeSpan>(), Samples.Now).Since;
        Plan plan = DetachPlan.Of(volumes, since, Samples.Now.AddSeconds(seconds)).Plan;
        Assert.That(
            string.Join(", ", plan.Writes.Select(static write =>
                write.Target is Node written ? $"list {written.Status.VolumesAttached?.Count ?? 0}" : "detach")),
            Is.EqualTo(writes));
        Assert.That(plan.RequeueAfter?.TotalSeconds, Is.EqualTo(again));
    }

    [TestCase("", true)]
    [TestCase("ending", true)]
    [TestCase("ended", false)]
    [TestCase("finished", false)]
    [TestCase("unbound", false)]
    [TestCase("stranger", false)]
    [TestCase("no-attach", false)]
    [TestCase("no-node", false)]
    [TestCase("other-claim", false)]
    public void Pod_NeedsItsVolume_WhileItMayRun(string state, bool isNeeded)
    {
        Pod pod = AttachmentSamples.PodOn("a", "one");
        pod.Metadata.DeletionTimestamp = state is "ending" or "ended" ? Samples.Now : null;
        pod.Status.Phase = state == "finished" ? "Succeeded" : "Running";
        pod.Status.ContainerStatuses =
            [new() { State = state == "ended" ? new() { Terminated = new() } : new() { Running = new() } }];
        if (state == "stranger")
        {
            pod.Spec.Volumes = [new Volume { Name = "v", Ephemeral = new() }];
        }

        var claim = new PersistentVolumeClaim
        {
            Metadata = { Name = "data", Uid = state == "other-claim" ? "2" : "uid-data" },
            Status = { Phase = state == "unbound" ? "Pending" : "Bound" },
        };
        CSIDriver? driver = state == "no-attach" ? new() { Spec = { AttachRequired = false } } : null;
        Node? node = state == "no-node" ? null : AttachmentSamples.Node("a");
        VolumeUse? use = VolumeUse.Of(pod, claim, AttachmentSamples.Volume(), driver, node);
        Assert.That(use is not null, Is.EqualTo(isNeeded));
    }

    private static IEnumerable<string[]> PartsOf(string text) =>
        text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static item => item.Split('/'));
}
