using Keelson.Controllers.Plans;
using Keelson.Controllers.Storage;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Tests.Volumes;

/// <summary>
/// Claims, volumes and classes in a few words, as in "disk 2Gi Released claim=data class=fast", and writes in the same.
/// </summary>
internal static class VolumeSamples
{
    private static readonly Dictionary<string, string> Modes = new()
    {
        ["RWO"] = "ReadWriteOnce",
        ["RWX"] = "ReadWriteMany",
    };

    private static readonly Dictionary<string, string> Annotations = new()
    {
        ["complete"] = VolumeMatching.CompletedAnnotation,
        ["chosen"] = VolumeMatching.ByControllerAnnotation,
        ["node"] = VolumeMatching.SelectedNodeAnnotation,
        ["maker"] = VolumeMatching.ProvisionedByAnnotation,
        ["asks"] = Provisioners.Annotation,
        ["default"] = VolumeMatching.DefaultClassAnnotation,
    };

    public static PersistentVolumeClaim Claim(string text)
    {
        var words = new Words(text);
        return new PersistentVolumeClaim
        {
            Metadata = words.Meta("default"),
            Spec =
            {
                AccessModes = words.AccessModes,
                Resources = { Requests = new() { ["storage"] = words.Size } },
                StorageClassName = words["class"],
                VolumeName = words["volume"] ?? "",
                VolumeMode = words["block"] is null ? "Filesystem" : "Block",
                Selector = words["label"] is { } label ? new() { MatchLabels = new() { [label] = "yes" } } : null,
            },
            Status =
            {
                Phase = words.Phase ?? "Pending",
                AccessModes = words.Phase == "Bound" ? words.AccessModes : null,
                Capacity = words.Phase == "Bound" ? new() { ["storage"] = Quantity.Parse("1Gi") } : null,
            },
        };
    }

    /// <summary>"claim" names one with its uid, "for" without, and "earlier" with that of one that is gone.</summary>
    public static PersistentVolume Volume(string text)
    {
        var words = new Words(text);
        string? claim = words["claim"] ?? words["for"] ?? words["earlier"];
        string uid = words["claim"] is not null ? $"uid-of-{claim}" : words["for"] is not null ? "" : "earlier";
        return new PersistentVolume
        {
            Metadata = words.Meta(""),
            Spec =
            {
                AccessModes = words.AccessModes,
                Capacity = new() { ["storage"] = words.Size },
                StorageClassName = words["class"] ?? "",
                VolumeMode = words["block"] is null ? "Filesystem" : "Block",
                PersistentVolumeReclaimPolicy = words["policy"] ?? "Retain",
                ClaimRef = claim is null ? null : new() { Namespace = "default", Name = claim, Uid = uid },
                HostPath = words["path"] is { } path ? new() { Path = path } : null,
                Csi = words["csi"] is null ? null : new() { Driver = "disk.example.org" },
            },
            Status = { Phase = words.Phase ?? "Available" },
        };
    }

    public static StorageClass Class(string text)
    {
        var words = new Words(text);
        return new StorageClass
        {
            Metadata = words.Meta(""),
            Provisioner = words["by"] ?? "kubernetes.io/no-provisioner",
            VolumeBindingMode = words["late"] is null ? "Immediate" : "WaitForFirstConsumer",
            ReclaimPolicy = words["policy"] ?? "Delete",
        };
    }

    public static Pod PodOf(string claim, string name = "one", string state = "ready")
    {
        Pod pod = Samples.Pod(name, state: state);
        pod.Spec.Volumes = [new() { Name = "data", PersistentVolumeClaim = new() { ClaimName = claim } }];
        return pod;
    }

    public static T[] All<T>(string text, Func<string, T> read) =>
        [.. text.Split("; ", StringSplitOptions.RemoveEmptyEntries).Select(read)];

    /// <summary>The writes, then the reasons of the events.</summary>
    public static string Describe(Plan plan) => string.Join(
        "; ", plan.Writes.Select(Describe).Concat(PlanText.EventsOf(plan).Select(static item => item.Split(' ')[1])));

    private static string Describe(Write write) => write switch
    {
        Write.UpdateStatus { Target: PersistentVolume volume } => $"{volume.Metadata.Name} {volume.Status.Phase}",
        Write.UpdateStatus { Target: PersistentVolumeClaim claim } => string.Join(
            ' ',
            [claim.Metadata.Name, claim.Status.Phase, .. claim.Status.Capacity?.Select(pair => $"{pair.Value}") ?? []]),
        Write.Update => Describe(write.Target),
        Write.Create => $"create {Describe(write.Target)}",
        Write.Patch patch => patch.Json,
        Write.Delete => $"delete {write.Target.Metadata.Name}",
        Write.ConfirmNone => "no pod",
        _ => $"no {write.Target.Metadata.Name}",
    };

    private static string Describe(KubernetesObject value)
    {
        string?[] words = value switch
        {
            PersistentVolume { Spec.ClaimRef: { } claim } =>
                [$"{(claim.Uid.Length == 0 ? "for" : "claim")}={claim.Name}"],
            PersistentVolumeClaim { Spec: var spec } =>
            [
                spec.VolumeName.Length == 0 ? null : $"volume={spec.VolumeName}",
                spec.StorageClassName is null ? null : $"class={spec.StorageClassName}",
            ],
            _ => [],
        };
        return string.Join(' ', [
            value.Metadata.Name,
            .. words.OfType<string>(),
            .. Annotations.Where(pair => value.Annotation(pair.Value) is not null).Select(pair =>
                value.Annotation(pair.Value) is "yes" or "true"
                    ? pair.Key
                    : $"{pair.Key}={value.Annotation(pair.Value)}"),
            .. value.Metadata.Finalizers?.Select(static finalizer => $"held={finalizer}") ?? [],
        ]);
    }

    private sealed class Words(string text)
    {
        private readonly string[] _all = text.Split(' ');

        public Quantity Size => Quantity.Parse(Array.Find(_all, static item => char.IsDigit(item[0])) ?? "1Gi");

        public string? Phase => Array.Find(_all, static item => char.IsUpper(item[0]));

        public List<string> AccessModes => [.. (this["modes"] ?? "RWO").Split(',').Select(static item => Modes[item])];

        public string? this[string key] => _all.Skip(1).Select(static item => item.Split('='))
            .FirstOrDefault(item => item[0] == key) is { } pair ? pair.ElementAtOrDefault(1) ?? "true" : null;

        public ObjectMeta Meta(string space)
        {
            ObjectMeta meta = Samples.Meta(_all[0]);
            meta.Namespace = space;
            if (this["new"] is not null)
            {
                meta.CreationTimestamp = Samples.Now;
            }

            meta.DeletionTimestamp = this["ending"] is null ? null : Samples.Now;
            meta.Finalizers = this["held"] is { } finalizer ? [finalizer] : null;
            meta.Labels = this["label"] is { } label ? new() { [label] = "yes" } : null;
            meta.Annotations = Annotations.Where(pair => this[pair.Key] is not null)
                .ToDictionary(static pair => pair.Value, pair => this[pair.Key]!);
            return meta;
        }
    }
}
