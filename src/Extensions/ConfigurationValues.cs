using System.Collections.Immutable;
using Keelson.Store;
using Microsoft.Extensions.Configuration;

namespace Keelson.Extensions;

/// <summary>
/// The settings that the keys below a prefix stand for. Names ignore case, so several keys may have one name, and the
/// last of them counts. One thread at a time.
/// </summary>
internal sealed class ConfigurationValues(string prefix)
{
    private readonly Dictionary<string, SortedList<string, string>> _byName = new(StringComparer.OrdinalIgnoreCase);

    private readonly ImmutableDictionary<string, string?>.Builder _values =
        ImmutableDictionary.CreateBuilder<string, string?>(StringComparer.OrdinalIgnoreCase);

    /// <summary>Later changes leave it as it is. It costs only as much as the changes since the last one.</summary>
    public ImmutableDictionary<string, string?> Snapshot() => _values.ToImmutable();

    public void Replace(IEnumerable<KeyValue> all)
    {
        _byName.Clear();
        _values.Clear();
        foreach (KeyValue setting in all)
        {
            Update(setting, exists: true);
        }
    }

    public void Apply(WatchChange change) => Update(change.KeyValue, exists: !change.IsDelete);

    public void Override(string name, string? value) => _values[name] = value;

    private void Update(KeyValue setting, bool exists)
    {
        string key = setting.Key.ToString();

        // A program may write the prefix without the slash at its end.
        string name =
            key[prefix.Length..].TrimStart('/').Replace("/", ConfigurationPath.KeyDelimiter, StringComparison.Ordinal);
        if (!_byName.TryGetValue(name, out SortedList<string, string>? rivals))
        {
            _byName[name] = rivals = new(capacity: 1, StringComparer.Ordinal);
        }

        rivals.Remove(key);
        if (exists)
        {
            rivals.Add(key, setting.Value.ToString());
        }

        if (rivals.Count > 0)
        {
            _values[name] = rivals.Values[^1];
        }
        else
        {
            _byName.Remove(name);
            _values.Remove(name);
        }
    }
}
