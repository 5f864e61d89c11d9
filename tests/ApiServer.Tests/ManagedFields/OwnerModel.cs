namespace Keelson.ApiServer.Tests.ManagedFields;

/// <summary>
/// The rules of server-side apply, read plainly: an object is a flat map from paths to values, and an owner has a set
/// of paths. An item of a list is a path too, and its fields' paths begin with it.
/// </summary>
internal sealed class OwnerModel
{
    public Dictionary<string, string> Values { get; private set; } = [];

    public Dictionary<string, HashSet<string>> Owners { get; } = [];

    public void Update(string owner, Dictionary<string, string> next)
    {
        string[] changed = Changed(next);
        Store(next, changed);
        Owners[owner] = [.. Owners.GetValueOrDefault(owner) ?? [], .. changed];
    }

    /// <summary>Returns the conflicts as "OWNER PATH"; if there are any, nothing has changed.</summary>
    public string[] Apply(string owner, Dictionary<string, string> wanted, bool force)
    {
        KeyValuePair<string, HashSet<string>>[] others = [.. Owners.Where(other => other.Key != owner)];
        string[] changed = Changed(wanted);
        string[] conflicts =
            [.. others.SelectMany(other => other.Value.Intersect(changed).Select(path => $"{other.Key} {path}"))];
        if (conflicts.Length > 0 && !force)
        {
            return conflicts;
        }

        string[] givenUp =
        [
            .. (Owners.GetValueOrDefault(owner) ?? []).Except(wanted.Keys)
                .Except(others.SelectMany(static other => other.Value)),
        ];
        Dictionary<string, string> next = Values
            .Where(value => !givenUp.Any(path => value.Key.StartsWith(path, StringComparison.Ordinal)))
            .ToDictionary();
        foreach ((string path, string value) in wanted)
        {
            next[path] = value;
        }

        Store(next, changed);
        Owners[owner] = [.. wanted.Keys];
        return [];
    }

    private string[] Changed(Dictionary<string, string> next) =>
        [.. next.Keys.Where(path => Values.GetValueOrDefault(path) != next[path])];

    private void Store(Dictionary<string, string> next, string[] changed)
    {
        Values = next;
        foreach (HashSet<string> paths in Owners.Values)
        {
            paths.RemoveWhere(path => changed.Contains(path) || !next.ContainsKey(path));
        }
    }
}
