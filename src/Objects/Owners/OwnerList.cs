using System.Runtime.InteropServices;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;

namespace Keelson.Objects.Owners;

/// <summary>
/// The owners of an object's fields while a write changes them (structured-merge-diff, merge/update.go; apimachinery,
/// util/managedfields/internal). Methods throw <see cref="ObjectFormatException"/> when they come upon fields that
/// cannot be read.
/// </summary>
internal sealed class OwnerList
{
    /// <summary>Limit of entries with the operation Update; the oldest ones are merged into one.</summary>
    private const int UpdatersMax = 10;

    private const string OldUpdaters = "ancient-changes";

    private static readonly Comparison<Owner> ByAge = static (left, right) =>
        (left.Time?.ToUnixTimeSeconds() ?? 0).CompareTo(right.Time?.ToUnixTimeSeconds() ?? 0) is not 0 and var age ? age
        : string.CompareOrdinal(left.Name.Manager, right.Name.Manager) is not 0 and var name ? name
        : string.CompareOrdinal(left.ApiVersion, right.ApiVersion) is not 0 and var version ? version
        : string.CompareOrdinal(left.Name.Subresource, right.Name.Subresource);

    private readonly Dictionary<OwnerName, Owner> _owners = [];

    public int Count => _owners.Count;

    public IEnumerable<Owner> All => _owners.Values;

    /// <summary>Takes entries as they are stored, without reading their fields.</summary>
    /// <exception cref="ObjectFormatException">An entry is incomplete.</exception>
    public static OwnerList Read(IReadOnlyList<ManagedFieldsEntry>? entries)
    {
        var owners = new OwnerList();
        for (int index = 0; index < entries?.Count; index++)
        {
            ManagedFieldsEntry entry = entries[index];
            string? fault = entry.Operation is not ("Apply" or "Update") ? "operation must be `Apply` or `Update`"
                : entry.ApiVersion.Length == 0 ? "apiVersion must not be empty"
                : entry.FieldsType.Length == 0 ? $"missing fieldsType in managed fields entry {index}"
                : entry.FieldsType != "FieldsV1"
                    ? $"invalid fieldsType {GoStrings.Quote(entry.FieldsType)} in managed fields entry {index}"
                : null;
            owners.Put(fault is null
                ? new Owner(OwnerName.Of(entry), entry.ApiVersion, entry.FieldsV1) { Time = entry.Time }
                : throw new ObjectFormatException(fault));
        }

        return owners;
    }

    /// <summary>Reads entries with all their fields.</summary>
    /// <exception cref="ObjectFormatException">An entry is incomplete, or its fields cannot be read.</exception>
    public static OwnerList ReadWhole(IReadOnlyList<ManagedFieldsEntry>? entries)
    {
        OwnerList owners = Read(entries);
        foreach (Owner owner in owners.All)
        {
            owner.Normalize();
        }

        return owners;
    }

    /// <summary>Whether two lists differ in nothing but their times and their order.</summary>
    public static bool HaveSameFields(IReadOnlyList<ManagedFieldsEntry> left, IReadOnlyList<ManagedFieldsEntry> right)
    {
        Dictionary<OwnerName, ManagedFieldsEntry> known = [];
        foreach (ManagedFieldsEntry entry in left)
        {
            known[OwnerName.Of(entry)] = entry;
        }

        return left.Count == right.Count && right.All(entry =>
            known.Remove(OwnerName.Of(entry), out ManagedFieldsEntry? same)
            && same.ApiVersion == entry.ApiVersion && Equals(same.FieldsV1, entry.FieldsV1));
    }

    public Owner? Find(OwnerName name) => _owners.GetValueOrDefault(name);

    public void Put(Owner owner) => _owners[owner.Name] = owner;

    /// <summary>Forgets the owners of a version that the kind no longer has.</summary>
    public void Forget(IReadOnlySet<string> versions)
    {
        foreach (Owner owner in All.Where(owner => versions.Contains(owner.ApiVersion)))
        {
            _owners.Remove(owner.Name);
        }
    }

    /// <summary>The paths of one version that have an owner.</summary>
    public FieldSet OwnedIn(string apiVersion) => FieldSet.Union(
        [.. All.Where(owner => owner.ApiVersion == apiVersion).Select(static owner => owner.Fields)]);

    /// <summary>Removes the fields that a write changed from the other owners of one version.</summary>
    /// <param name="apiVersion">In which the changes are named.</param>
    /// <param name="changes">Of the write.</param>
    /// <param name="type">Of objects in that version.</param>
    /// <param name="writer">Keeps its fields.</param>
    /// <returns>The owners whose fields got another value, with those fields.</returns>
    public List<(OwnerName Owner, FieldSet Fields)> RemoveChanged(
        string apiVersion, FieldChanges changes, MergeType type, OwnerName writer)
    {
        List<(OwnerName Owner, FieldSet Fields)> conflicts = [];
        FieldSet changed = changes.Set.Union(changes.Removed);
        foreach (Owner owner in _owners.Values)
        {
            if (owner.ApiVersion == apiVersion && owner.Name != writer && owner.MayHaveAny(changed))
            {
                FieldSet had = ValueFields.Fit(owner.Fields, type);
                owner.Fields = had.Except(changed);
                if (had.Intersect(changes.Set) is { IsEmpty: false } contested)
                {
                    conflicts.Add((owner.Name, contested));
                }
            }
        }

        return conflicts;
    }

    /// <summary>
    /// Records an update in its own version: its manager takes over the fields that it set, whoever owned them.
    /// </summary>
    public void Update(OwnerName name, FieldChanges changes, MergeType type, DateTimeOffset now)
    {
        RemoveChanged(name.UpdatedVersion!, changes, type, name);
        Owner owner = Find(name) ?? new Owner(name, name.UpdatedVersion!);
        if (!changes.Set.IsEmpty || owner.MayHaveAny(changes.Removed))
        {
            owner.Fields = ValueFields.Fit(owner.Fields, type).Except(changes.Removed).Union(changes.Set);
            owner.Time = changes.Set.IsEmpty ? owner.Time : now;
            Put(owner);
        }

        if (Count > UpdatersMax)
        {
            JoinOldest();
        }
    }

    /// <summary>Apply entries come first, then older before newer; null if there are none.</summary>
    public List<ManagedFieldsEntry>? ToEntries()
    {
        List<Owner> owners = [.. _owners.Values];
        owners.RemoveAll(static owner => owner.IsKnownEmpty);
        owners.Sort(static (left, right) =>
            left.Name.Applies == right.Name.Applies ? ByAge(left, right) : left.Name.Applies ? -1 : 1);
        return owners.Count == 0 ? null : owners.ConvertAll(static owner => owner.ToEntry());
    }

    /// <summary>apimachinery, util/managedfields/internal/capmanagers.go.</summary>
    private void JoinOldest()
    {
        List<Owner> updaters = [.. All.Where(static owner => !owner.Name.Applies && !owner.IsKnownEmpty)];
        updaters.Sort(ByAge);
        Dictionary<string, List<Owner>> oldest = [];
        for (int index = 0, left = updaters.Count; index < updaters.Count && left > UpdatersMax; index++)
        {
            List<Owner> same = CollectionsMarshal.GetValueRefOrAddDefault(oldest, updaters[index].ApiVersion, out _)
                ??= [];
            same.Add(updaters[index]);
            left -= same.Count > 1 ? 1 : 0;
        }

        foreach ((string version, List<Owner> same) in oldest.Where(static pair => pair.Value.Count > 1))
        {
            var name = new OwnerName(OldUpdaters, "", version);
            FieldSet fields =
                FieldSet.Union([Find(name)?.Fields ?? FieldSet.Empty, .. same.Select(static one => one.Fields)]);
            same.ForEach(one => _owners.Remove(one.Name));
            Put(new Owner(name, version) { Fields = fields, Time = same[^1].Time });
        }
    }
}
