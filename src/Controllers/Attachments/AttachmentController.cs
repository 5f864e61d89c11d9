using System.Collections;
using System.Collections.Concurrent;
using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Attachments;

/// <summary>
/// Attaches CSI volumes to the nodes of their pods. A key is a volume, for <see cref="AttachPlan"/>, or a node, for
/// <see cref="DetachPlan"/>: so one plan at a time decides who gets a volume, and one writes a node's list.
/// </summary>
internal sealed class AttachmentController : IController
{
    /// <summary>Used as a key's namespace, to tell volume keys from node keys.</summary>
    private const string OfVolume = "volume";

    private const string ByVolume = "csi-volume";
    private const string ByDriver = "csi-driver";
    private const string ByNode = "node";

    private readonly ILister<Node> _nodes;
    private readonly ILister<Pod> _pods;
    private readonly ILister<PersistentVolumeClaim> _claims;
    private readonly ILister<PersistentVolume> _volumes;
    private readonly ILister<CSIDriver> _drivers;
    private readonly ILister<VolumeAttachment> _attachments;
    private readonly Func<PersistentVolumeClaim, IReadOnlyList<Pod>> _podsOf;

    /// <summary>By volume: the events already reported to its waiting pods.</summary>
    private readonly ConcurrentDictionary<string, Dictionary<string, string>> _reported = new(StringComparer.Ordinal);

    /// <summary>By node: since when its volumes are no longer needed.</summary>
    private readonly ConcurrentDictionary<string, Dictionary<string, TimeSpan>> _since = new(StringComparer.Ordinal);

    /// <summary>
    /// By node: its attached volumes, with the pods that need them. Nothing else links them once a claim or a
    /// persistent volume is deleted by force.
    /// </summary>
    private readonly ConcurrentDictionary<string, Dictionary<string, Pod[]>> _users = new(StringComparer.Ordinal);

    public AttachmentController(Watches watches)
    {
        _nodes = watches.Read<Node>().Lister;
        _pods = watches.ReadBy<Pod>(PodsByNode.Name, PodsByNode.ValuesOf);
        _podsOf = PodsByClaim.Read(watches);
        _claims = watches.Read<PersistentVolumeClaim>().Lister;
        _drivers = watches.Read<CSIDriver>().Lister;
        _volumes = watches.ReadBy<PersistentVolume>(ByVolume, NamesOf);
        watches.ReadBy<PersistentVolume>(ByDriver, DriversOf);
        _attachments = watches.ReadBy<VolumeAttachment>(ByNode, NodesOf);
        watches.ReadBy<VolumeAttachment>(ByVolume, VolumesOf);

        watches.Follow<Pod>(KeysOf);
        watches.Follow<PersistentVolume>(KeysOf);
        watches.Follow<PersistentVolumeClaim>(claim => KeysOf(_volumes.Find("", claim.Spec.VolumeName)));
        watches.Follow<CSIDriver>(driver => _volumes.ByIndex(ByDriver, driver.Metadata.Name).SelectMany(KeysOf));
        watches.Follow<VolumeAttachment>(attachment =>
            [new ObjectKey("", attachment.Spec.NodeName), .. VolumeKeysOf(VolumeOf(attachment))]);
        watches.Follow<Node>(node =>
            [ObjectKey.Of(node), .. _pods.ByIndex(PodsByNode.Name, node.Metadata.Name).SelectMany(KeysOf)]);
    }

    public Plan PlanFor(ObjectKey key, Moment now) =>
        key.Namespace == OfVolume ? PlanVolume(key.Name, now) : PlanNode(key.Name, now);

    private static IEnumerable<string> NamesOf(PersistentVolume? volume) =>
        VolumeUse.NameOf(volume) is { } name ? [name] : [];

    private static IEnumerable<string> DriversOf(PersistentVolume volume) =>
        volume.Spec.Csi is { } source ? [source.Driver] : [];

    private static IEnumerable<string> NodesOf(VolumeAttachment attachment) => [attachment.Spec.NodeName];

    private static IEnumerable<string> VolumesOf(VolumeAttachment attachment) =>
        attachment.Spec.Source.PersistentVolumeName is { } name ? [name] : [];

    private static IEnumerable<ObjectKey> VolumeKeysOf(PersistentVolume? volume) =>
        NamesOf(volume).Select(static name => new ObjectKey(OfVolume, name));

    private static void Keep<T>(ConcurrentDictionary<string, T> memory, string key, T value)
        where T : ICollection
    {
        if (value.Count > 0)
        {
            memory[key] = value;
        }
        else
        {
            memory.TryRemove(key, out _);
        }
    }

    private Plan PlanVolume(string name, Moment now)
    {
        // Several persistent volumes may name one volume of a driver.
        IReadOnlyList<PersistentVolume> volumes = _volumes.ByIndex(ByVolume, name);
        VolumeAttachment[] attachments =
        [
            .. volumes.SelectMany(volume => _attachments.ByIndex(ByVolume, volume.Metadata.Name))
                .Where(
                    attachment => attachment.Metadata.Name == VolumeUse.AttachmentOf(name, attachment.Spec.NodeName)),
        ];
        VolumeUse[] uses = [.. volumes.SelectMany(volume => UsesOf(volume, _podsOf))];
        (Plan plan, Dictionary<string, string> reported) =
            AttachPlan.Of(uses, attachments, _reported.GetValueOrDefault(name) ?? [], now);
        Keep(_reported, name, reported);
        return plan with { Size = uses.Length };
    }

    /// <summary>Attachments that are not named as this controller names them are left alone.</summary>
    private Plan PlanNode(string name, Moment now)
    {
        Node? node = _nodes.Find("", name);
        Dictionary<string, VolumeAttachment> attachments = new(StringComparer.Ordinal);
        Dictionary<string, Pod[]> earlier = _users.GetValueOrDefault(name) ?? [];
        foreach (VolumeAttachment attachment in _attachments.ByIndex(ByNode, name))
        {
            // The persistent volume may be gone.
            string? volume = NamesOf(VolumeOf(attachment)).Concat(earlier.Keys).Concat(node?.Status.VolumesInUse ?? [])
                .Concat((node?.Status.VolumesAttached ?? []).Select(static listed => listed.Name))
                .FirstOrDefault(known => VolumeUse.AttachmentOf(known, name) == attachment.Metadata.Name);
            if (volume is not null)
            {
                attachments[volume] = attachment;
            }
        }

        Dictionary<string, Pod[]> users = attachments.Keys.ToDictionary(
            static volume => volume, volume => UsersOf(volume, node, earlier.GetValueOrDefault(volume, [])));
        Keep(_users, name, users);
        HashSet<string> needed = [.. users.Keys.Where(volume => users[volume].Length > 0)];
        (Plan plan, Dictionary<string, TimeSpan> since) =
            DetachPlan.Of(new NodeVolumes(node, attachments, needed), _since.GetValueOrDefault(name) ?? [], now);
        Keep(_since, name, since);
        return plan;
    }

    /// <summary>An earlier user counts until it ends or the node unmounts the volume.</summary>
    private Pod[] UsersOf(string volume, Node? node, Pod[] earlier)
    {
        // A shared volume may have pods on all nodes.
        IEnumerable<Pod> OnNode(PersistentVolumeClaim claim) => _pods
            .ByIndex(PodsByNode.Name, node?.Metadata.Name ?? "")
            .Where(pod => PodsByClaim.ClaimsOf(pod).Contains(ObjectKey.Of(claim)));
        IEnumerable<Pod> claiming =
            _volumes.ByIndex(ByVolume, volume).SelectMany(found => UsesOf(found, OnNode)).Select(static use => use.Pod);
        IEnumerable<Pod> remaining = node?.Status.VolumesInUse?.Contains(volume) == true ? earlier.Where(IsAlive) : [];
        return [.. claiming.UnionBy(remaining, static pod => pod.Metadata.Uid)];
    }

    private bool IsAlive(Pod pod) => _pods.Find(pod.Metadata.Namespace, pod.Metadata.Name) is { } current
        && current.Metadata.Uid == pod.Metadata.Uid && !VolumeUse.HasEnded(current);

    private PersistentVolume? VolumeOf(VolumeAttachment attachment) =>
        _volumes.Find("", attachment.Spec.Source.PersistentVolumeName ?? "");

    private IEnumerable<VolumeUse> UsesOf(PersistentVolume volume, Func<PersistentVolumeClaim, IEnumerable<Pod>> podsOf)
    {
        if (volume.Spec.ClaimRef is not { } reference
            || _claims.Find(reference.Namespace, reference.Name) is not { } claim
            || claim.Spec.VolumeName != volume.Metadata.Name)
        {
            return [];
        }

        CSIDriver? driver = _drivers.Find("", volume.Spec.Csi!.Driver);
        return podsOf(claim)
            .Select(pod => VolumeUse.Of(pod, claim, volume, driver, _nodes.Find("", pod.Spec.NodeName)))
            .OfType<VolumeUse>();
    }

    private IEnumerable<ObjectKey> KeysOf(Pod pod) => pod.Spec.NodeName.Length == 0 ? []
        : PodsByClaim.ClaimsOf(pod).Select(claim => _claims.Find(claim.Namespace, claim.Name)?.Spec.VolumeName)
            .SelectMany(volume => VolumeKeysOf(_volumes.Find("", volume ?? ""))
                .Append(new ObjectKey("", pod.Spec.NodeName)));

    /// <summary>The volume, and the nodes that it is attached to.</summary>
    private IEnumerable<ObjectKey> KeysOf(PersistentVolume? volume) => VolumeUse.NameOf(volume) is not { } name ? []
        : _volumes.ByIndex(ByVolume, name).Append(volume!)
            .SelectMany(volume => _attachments.ByIndex(ByVolume, volume.Metadata.Name))
            .Select(static attachment => new ObjectKey("", attachment.Spec.NodeName))
            .Append(new ObjectKey(OfVolume, name));
}
