using System.Runtime.InteropServices;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;

namespace Keelson.Objects.ManagedFields;

/// <summary>
/// The managers of an object's fields while a write changes them (structured-merge-diff, merge/update.go; apimachinery,
/// util/managedfields/internal). Methods throw <see cref="ObjectFormatException"/> when they come upon fields that
/// cannot be read.
/// </summary>
internal sealed class ManagerList
{
    /// <summary>Limit of entries with the operation Update; the oldest ones are merged into one.</summary>
    private const int UpdatersMax = 10;

    private const string OldUpdaters = "ancient-changes";

    private static readonly Comparison<ManagerEntry> ByAge = static (left, right) =>
        (left.Time?.ToUnixTimeSeconds() ?? 0).CompareTo(right.Time?.ToUnixTimeSeconds() ?? 0) is not 0 and var age ? age
        : string.CompareOrdinal(left.Name.Manager, right.Name.Manager) is not 0 and var name ? name
        : string.CompareOrdinal(left.ApiVersion, right.ApiVersion) is not 0 and var version ? version
        : string.CompareOrdinal(left.Name.Subresource, right.Name.Subresource);

    private readonly Dictionary<ManagerId, ManagerEntry> _managers = [];

    public int Count => _managers.Count;

    public IEnumerable<ManagerEntry> All => _managers.Values;

    /// <summary>Takes entries as they are stored, without reading their fields.</summary>
    /// <exception cref="ObjectFormatException">An entry is incomplete.</exception>
    public static ManagerList Read(IReadOnlyList<ManagedFieldsEntry>? entries)
    {
        var managers = new ManagerList();
        for (int index = 0; index < entries?.Count; index++)
        {
            ManagedFieldsEntry entry = entries[index];
            string? error = entry.Operation is not ("Apply" or "Update") ? "operation must be `Apply` or `Update`"
                : entry.ApiVersion.Length == 0 ? "apiVersion must not be empty"
                : entry.FieldsType.Length == 0 ? $"missing fieldsType in managed fields entry {index}"
                : entry.FieldsType != "FieldsV1"
                    ? $"invalid fieldsType {GoStrings.Quote(entry.FieldsType)} in managed fields entry {index}"
                : null;
            managers.Put(error is null
                ? new ManagerEntry(ManagerId.Of(entry), entry.ApiVersion, entry.FieldsV1) { Time = entry.Time }
                : throw new ObjectFormatException(error));
        }

        return managers;
    }

    /// <summary>Reads entries with all their fields.</summary>
    /// <exception cref="ObjectFormatException">An entry is incomplete, or its fields cannot be read.</exception>
    public static ManagerList ReadWhole(IReadOnlyList<ManagedFieldsEntry>? entries)
    {
        ManagerList managers = Read(entries);
        foreach (ManagerEntry manager in managers.All)
        {
            manager.Normalize();
        }

        return managers;
    }

    /// <summary>Whether two lists differ in nothing but their times and their order.</summary>
    public static bool HaveSameFields(IReadOnlyList<ManagedFieldsEntry> left, IReadOnlyList<ManagedFieldsEntry> right)
    {
        Dictionary<ManagerId, ManagedFieldsEntry> known = [];
        foreach (ManagedFieldsEntry entry in left)
        {
            known[ManagerId.Of(entry)] = entry;
        }

        return left.Count == right.Count && right.All(entry =>
            known.Remove(ManagerId.Of(entry), out ManagedFieldsEntry? same)
            && same.ApiVersion == entry.ApiVersion && Equals(same.FieldsV1, entry.FieldsV1));
    }

    public ManagerEntry? Find(ManagerId name) => _managers.GetValueOrDefault(name);

    public void Put(ManagerEntry manager) => _managers[manager.Name] = manager;

    /// <summary>Forgets the managers of a version that the kind no longer has.</summary>
    public void Forget(IReadOnlySet<string> versions)
    {
        foreach (ManagerEntry manager in All.Where(manager => versions.Contains(manager.ApiVersion)))
        {
            _managers.Remove(manager.Name);
        }
    }

    /// <summary>The paths of one version that have a manager.</summary>
    public FieldSet OwnedIn(string apiVersion) => FieldSet.Union(
        [.. All.Where(manager => manager.ApiVersion == apiVersion).Select(static manager => manager.Fields)]);

    /// <summary>Removes the fields that a write changed from the other managers of one version.</summary>
    /// <param name="apiVersion">In which the changes are named.</param>
    /// <param name="type">The type of objects in that version.</param>
    /// <param name="writer">Keeps its fields.</param>
    /// <returns>The managers whose fields got another value, with those fields.</returns>
    public List<(ManagerId Manager, FieldSet Fields)> RemoveChanged(
        string apiVersion, FieldChanges changes, MergeType type, ManagerId writer)
    {
        List<(ManagerId Manager, FieldSet Fields)> conflicts = [];
        FieldSet changed = changes.Set.Union(changes.Removed);
        foreach (ManagerEntry manager in _managers.Values)
        {
            if (manager.ApiVersion == apiVersion && manager.Name != writer && manager.MayHaveAny(changed))
            {
                FieldSet had = ValueFields.Fit(manager.Fields, type);
                manager.Fields = had.Except(changed);
                if (had.Intersect(changes.Set) is { IsEmpty: false } contested)
                {
                    conflicts.Add((manager.Name, contested));
                }
            }
        }

        return conflicts;
    }

    /// <summary>
    /// Records an update in its own version: its manager takes over the fields that it set, whoever owned them.
    /// </summary>
    public void Update(ManagerId name, FieldChanges changes, MergeType type, DateTimeOffset now)
    {
        RemoveChanged(name.UpdatedVersion!, changes, type, name);
        ManagerEntry manager = Find(name) ?? new ManagerEntry(name, name.UpdatedVersion!);
        if (!changes.Set.IsEmpty || manager.MayHaveAny(changes.Removed))
        {
            manager.Fields = ValueFields.Fit(manager.Fields, type).Except(changes.Removed).Union(changes.Set);
            if (!changes.Set.IsEmpty)
            {
                manager.Time = now;
            }

            Put(manager);
        }

        if (Count > UpdatersMax)
        {
            JoinOldest();
        }
    }

    /// <summary>Apply entries come first, then older before newer; null if there are none.</summary>
    public List<ManagedFieldsEntry>? ToEntries()
    {
        List<ManagerEntry> managers = [.. _managers.Values];
        managers.RemoveAll(static manager => manager.IsKnownEmpty);
        managers.Sort(static (left, right) =>
            left.Name.Applies == right.Name.Applies ? ByAge(left, right) : left.Name.Applies ? -1 : 1);
        return managers.Count == 0 ? null : managers.ConvertAll(static manager => manager.ToEntry());
    }

    /// <summary>apimachinery, util/managedfields/internal/capmanagers.go.</summary>
    private void JoinOldest()
    {
        List<ManagerEntry> updaters = [.. All.Where(static manager => !manager.Name.Applies && !manager.IsKnownEmpty)];
        updaters.Sort(ByAge);
        Dictionary<string, List<ManagerEntry>> oldest = [];
        for (int index = 0, left = updaters.Count; index < updaters.Count && left > UpdatersMax; index++)
        {
            List<ManagerEntry> same = CollectionsMarshal.GetValueRefOrAddDefault(
                oldest, updaters[index].ApiVersion, out _)
                ??= [];
            same.Add(updaters[index]);
            left -= same.Count > 1 ? 1 : 0;
        }

        foreach ((string version, List<ManagerEntry> same) in oldest.Where(static pair => pair.Value.Count > 1))
        {
            var name = new ManagerId(OldUpdaters, "", version);
            FieldSet fields =
                FieldSet.Union([Find(name)?.Fields ?? FieldSet.Empty, .. same.Select(static entry => entry.Fields)]);
            same.ForEach(entry => _managers.Remove(entry.Name));
            Put(new ManagerEntry(name, version) { Fields = fields, Time = same[^1].Time });
        }
    }
}
