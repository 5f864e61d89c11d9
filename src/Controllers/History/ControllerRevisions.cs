using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.History;

/// <summary>
/// The templates that a set has had, as ControllerRevisions (kubernetes, pkg/controller/history). A template that is
/// restored reuses its revision, which gets the next number.
/// </summary>
/// <param name="Latest">The revision of the present template.</param>
/// <param name="Older">The other revisions, oldest first.</param>
/// <param name="Collisions">How many names were taken, for the set's status.</param>
/// <param name="Writes">The writes that bring the stored revisions to this state.</param>
internal sealed record ControllerRevisions(
    ControllerRevision Latest, IReadOnlyList<ControllerRevision> Older, int Collisions, IReadOnlyList<Write> Writes)
{
    /// <summary>The label with a pod's revision.</summary>
    public const string PodLabel = "controller-revision-hash";

    private const int PrefixLengthMax = 223;

    public static string LabelOf(Pod pod) => pod.Metadata.Labels?.GetValueOrDefault(PodLabel) ?? "";

    /// <param name="owner">The set that owns the revisions.</param>
    /// <param name="candidates">At least its revisions, and the orphans that it selects.</param>
    /// <param name="find">Any revision in its namespace, by name.</param>
    public static ControllerRevisions Of(
        RevisionOwner owner, IEnumerable<ControllerRevision> candidates, Func<string, ControllerRevision?> find)
    {
        var claims =
            ControllerRefManager<ControllerRevision>.Of(owner.Object, LabelSelectors.Read(owner.Selector), candidates);
        List<ControllerRevision> all =
        [
            .. claims.Kept.OrderBy(static revision => revision.Revision)
            .ThenBy(static revision => revision.Metadata.CreationTimestamp)
                .ThenBy(static revision => revision.Metadata.Name, StringComparer.Ordinal),
        ];
        RawJson data = RevisionData.Of(owner.Template);
        // Another program, or another version, may have written the same template in other bytes.
        ControllerRevision? latest = all.FindLast(revision => data.Equals(revision.Data))
            ?? all.FindLast(revision => RevisionData.TemplateOf(revision)?.DeepEquals(owner.Template) == true);
        all.RemoveAll(revision => ReferenceEquals(revision, latest));
        long number = all.Count == 0 ? 1 : all[^1].Revision + 1;
        if (latest is null)
        {
            (ControllerRevision made, int collisions) = Make(owner, data, number, find);
            return find(made.Metadata.Name) is null
                ? new(made, all, collisions, [.. claims.Writes, new Write.Create(made)])
                : new(made, all, collisions, claims.Writes);
        }

        // An adoption changes the resource version, so an update would conflict; the next plan renumbers.
        if (latest.Revision >= number || claims.Writes.Count > 0)
        {
            return new(latest, all, owner.Collisions, claims.Writes);
        }

        var renumbered = (ControllerRevision)latest.Clone();
        renumbered.Revision = number;
        return new(renumbered, all, owner.Collisions, [new Write.Update(renumbered)]);
    }

    /// <summary>
    /// A revision of the same name and data is no collision: it was left by an earlier set of this name, and will be
    /// collected or adopted.
    /// </summary>
    private static (ControllerRevision Revision, int Collisions) Make(
        RevisionOwner owner, RawJson data, long number, Func<string, ControllerRevision?> find)
    {
        ObjectMeta set = owner.Object.Metadata;
        string prefix = set.Name[..Math.Min(set.Name.Length, PrefixLengthMax)];
        int collisions = owner.Collisions;
        while (find($"{prefix}-{RevisionData.Hash(data, collisions)}") is { } taken && !data.Equals(taken.Data))
        {
            collisions++;
        }

        string hash = RevisionData.Hash(data, collisions);
        var metadata = new ObjectMeta
        {
            Name = $"{prefix}-{hash}",
            Namespace = set.Namespace,
            Labels = new(owner.Template.Metadata.Labels ?? []) { [owner.HashLabel] = hash },
            Annotations = set.Annotations is null ? null : new(set.Annotations),
            OwnerReferences = [OwnerReferences.ReferenceTo(owner.Object)],
        };
        return (new ControllerRevision { Metadata = metadata, Data = data, Revision = number }, collisions);
    }
}
