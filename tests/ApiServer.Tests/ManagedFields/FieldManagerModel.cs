namespace Keelson.ApiServer.Tests.ManagedFields;

/// <summary>
/// The rules of server-side apply, read plainly: an object is a flat map from paths to values, and an owner has a set
/// of paths. An item of a list is a path too, and its fields' paths begin with it.
/// </summary>
internal sealed class FieldManagerModel
{
    public Dictionary<string, string> Values { get; private set; } = [];

    public Dictionary<string, HashSet<string>> Managers { get; } = [];

    public void Update(string manager, Dictionary<string, string> next)
    {
        string[] changed = Changed(next);
        Store(next, changed);
        Managers[manager] = [.. Managers.GetValueOrDefault(manager) ?? [], .. changed];
    }

    /// <summary>Returns the conflicts as "OWNER PATH"; if there are any, nothing has changed.</summary>
    public string[] Apply(string manager, Dictionary<string, string> wanted, bool force)
    {
        KeyValuePair<string, HashSet<string>>[] others = [.. Managers.Where(other => other.Key != manager)];
        string[] changed = Changed(wanted);
        string[] conflicts =
            [.. others.SelectMany(other => other.Value.Intersect(changed).Select(path => $"{other.Key} {path}"))];
        if (conflicts.Length > 0 && !force)
        {
            return conflicts;
        }

        string[] givenUp =
        [
            .. (Managers.GetValueOrDefault(manager) ?? []).Except(wanted.Keys)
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
        Managers[manager] = [.. wanted.Keys];
        return [];
    }

    private string[] Changed(Dictionary<string, string> next) =>
        [.. next.Keys.Where(path => Values.GetValueOrDefault(path) != next[path])];

    private void Store(Dictionary<string, string> next, string[] changed)
    {
        Values = next;
        foreach (HashSet<string> paths in Managers.Values)
        {
            paths.RemoveWhere(path => changed.Contains(path) || !next.ContainsKey(path));
        }
    }
}
