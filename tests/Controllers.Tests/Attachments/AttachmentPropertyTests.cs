using Keelson.Controllers.Attachments;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Tests.Attachments;

/// <summary>
/// Goal: a volume for one node is never attached to two, no volume is detached from a node that has it mounted, and in
/// the end it is where pods need it and nowhere else. Method: pods come and go at random; nodes and the attacher take
/// single steps; plans see old pods and nodes, and stop after any write.
/// </summary>
[Category("Long")]
public sealed class AttachmentPropertyTests
{
    private const string Name = AttachmentSamples.Name;

    private static readonly string[] Names = ["a", "b", "c"];

    private readonly Dictionary<string, Node> _nodes = [];
    private readonly Dictionary<string, VolumeAttachment> _attachments = [];
    private readonly HashSet<string> _pods = [];
    private readonly HashSet<string> _mounted = [];
    private PersistentVolume _volume = null!;
    private int _version;

    [Test]
    public void Plans_NeverTakeAVolumeInUse_AndEnd([Range(1, 40)] int seed)
    {
        var random = new Random(seed);
        bool isShared = seed % 4 == 0;
        Begin(isShared ? "ReadWriteMany" : "ReadWriteOnce");
        string[] seenPods = [];
        Dictionary<string, Node> seenNodes = new(_nodes);
        int mounts = 0;
        for (int step = 0; step < 3000; step++)
        {
            string node = Names[random.Next(Names.Length)];
            if (random.Next(8) == 0)
            {
                seenPods = [.. _pods];
            }

            if (random.Next(8) == 0)
            {
                seenNodes = new(_nodes);
            }

            Action[] actions =
            [
                () => _ = random.Next(4) != 0 || _pods.Add(node) || _pods.Remove(node),
                () => ActAsNode(node),
                () => ActAsAttacher(node),
                () => Apply(AttachOf(seenPods), random.Next(1, 3)),
                () => Apply(DetachOf(seenNodes[node], seenPods), random.Next(1, 3), seenNodes),
            ];
            actions[random.Next(actions.Length)]();
            mounts += _mounted.Count;
            Assert.That(isShared || _attachments.Count <= 1, "attached twice");
            Assert.That(_mounted.All(IsAttached), "detached while it is mounted");
        }

        Settle();
        Assert.That(mounts, Is.Positive, "nothing was tried");
        Assert.That(_mounted, Is.EquivalentTo(_attachments.Keys).And.SubsetOf(_pods));
        Assert.That(_mounted, Has.Count.EqualTo(isShared ? _pods.Count : Math.Min(_pods.Count, 1)));
    }

    private void Begin(string mode)
    {
        _volume = AttachmentSamples.Volume(mode);
        _attachments.Clear();
        _pods.Clear();
        _mounted.Clear();
        Array.ForEach(Names, name => Store(AttachmentSamples.Node(name)));
    }

    private void Settle()
    {
        for (int round = 0; round < 12; round++)
        {
            foreach (string node in Names)
            {
                Apply(AttachOf([.. _pods]), int.MaxValue);
                Apply(DetachOf(_nodes[node], [.. _pods]), int.MaxValue);
                ActAsAttacher(node);
                ActAsNode(node);
            }
        }

        Assert.That(Names.SelectMany(node => DetachOf(_nodes[node], [.. _pods]).Writes), Is.Empty);
        Assert.That(AttachOf([.. _pods]).Writes, Is.Empty);
    }

    private bool IsAttached(string node) =>
        _attachments.GetValueOrDefault(node) is { Status.Attached: true, Metadata.DeletionTimestamp: null };

    private Plan AttachOf(string[] pods) => AttachPlan.Of(
        [.. pods.Select(node => new VolumeUse(AttachmentSamples.PodOn(node, node), _volume))],
        [.. _attachments.Values],
        new Dictionary<string, string>(),
        Samples.Now).Plan;

    private Plan DetachOf(Node node, string[] pods)
    {
        string name = node.Metadata.Name;
        var attachments =
            _attachments.Where(pair => pair.Key == name).ToDictionary(static _ => Name, static pair => pair.Value);
        HashSet<string> needed = pods.Contains(name) ? [Name] : [];
        return DetachPlan.Of(new(node, attachments, needed), new Dictionary<string, TimeSpan>(), Samples.Now).Plan;
    }

    /// <summary>The loop waits until its caches show a controller's own writes.</summary>
    private void Apply(Plan plan, int count, Dictionary<string, Node>? cache = null)
    {
        foreach (Write write in plan.Writes.Take(count))
        {
            switch (write)
            {
                case Write.Create { Target: VolumeAttachment made }:
                    _attachments.Add(made.Spec.NodeName, made);
                    break;
                case Write.Delete { Target: VolumeAttachment old }:
                    old.Metadata.DeletionTimestamp = Samples.Now;
                    break;
                case Write.UpdateStatus { Target: Node node }
                    when node.Metadata.ResourceVersion == _nodes[node.Metadata.Name].Metadata.ResourceVersion:
                    Store(node);
                    cache?[node.Metadata.Name] = node;
                    break;
                default:
                    return;
            }
        }
    }

    private void Store(Node node)
    {
        node.Metadata.ResourceVersion = $"{++_version}";
        _nodes[node.Metadata.Name] = node;
    }

    private void ActAsAttacher(string node)
    {
        if (_attachments.GetValueOrDefault(node) is { } attachment)
        {
            attachment.Status.Attached = true;
            _ = attachment.Metadata.DeletionTimestamp is not null && _attachments.Remove(node);
        }
    }

    private void ActAsNode(string name)
    {
        Node node = _nodes[name].Clone();
        bool isNeeded = _pods.Contains(name);
        if (!isNeeded && _mounted.Remove(name))
        {
            return;
        }

        if (isNeeded != (node.Status.VolumesInUse is not null))
        {
            node.Status.VolumesInUse = isNeeded ? [Name] : null;
            Store(node);
        }
        else if (isNeeded && node.Status.VolumesAttached is not null)
        {
            _mounted.Add(name);
        }
    }
}
