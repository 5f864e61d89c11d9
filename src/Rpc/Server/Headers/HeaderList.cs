using System.Collections;
using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Keelson.Rpc.Server.Headers;

/// <summary>
/// Headers in their order. Calls have few, so searching them costs less than the hash table of
/// <see cref="HeaderDictionary"/>, and clearing them nothing.
/// </summary>
internal sealed class HeaderList : IHeaderDictionary
{
    private const int FirstCapacity = 6;

    private KeyValuePair<string, StringValues>[] _fields = [];

    public int Count { get; private set; }

    public bool IsReadOnly => false;

    public ICollection<string> Keys => [.. Fields.ToArray().Select(static each => each.Key)];

    public ICollection<StringValues> Values => [.. Fields.ToArray().Select(static each => each.Value)];

    public ReadOnlySpan<KeyValuePair<string, StringValues>> Fields => _fields.AsSpan(0, Count);

    public long? ContentLength
    {
        get => long.TryParse(this["Content-Length"], CultureInfo.InvariantCulture, out long length) ? length : null;
        set => this["Content-Length"] = value?.ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>A missing header has no values, and setting none removes it.</summary>
    public StringValues this[string key]
    {
        get => TryGetValue(key, out StringValues values) ? values : default;
        set
        {
            int index = IndexOf(key);
            if (value.Count == 0)
            {
                RemoveAt(index);
            }
            else if (index >= 0)
            {
                _fields[index] = new(_fields[index].Key, value);
            }
            else
            {
                Append(key, value);
            }
        }
    }

    /// <summary>Adds a header, or a further value to one that exists.</summary>
    public void Add(string key, StringValues value)
    {
        int index = IndexOf(key);
        if (index >= 0)
        {
            _fields[index] = new(_fields[index].Key, StringValues.Concat(_fields[index].Value, value));
            return;
        }

        Append(key, value);
    }

    public void Clear()
    {
        _fields.AsSpan(0, Count).Clear();
        Count = 0;
    }

    public bool TryGetValue(string key, [MaybeNullWhen(false)] out StringValues value)
    {
        int index = IndexOf(key);
        value = index >= 0 ? _fields[index].Value : default;
        return index >= 0;
    }

    public bool ContainsKey(string key) => IndexOf(key) >= 0;

    public bool Remove(string key)
    {
        int index = IndexOf(key);
        RemoveAt(index);
        return index >= 0;
    }

    public void Add(KeyValuePair<string, StringValues> item) => Add(item.Key, item.Value);

    public bool Contains(KeyValuePair<string, StringValues> item) => this[item.Key].Equals(item.Value);

    public bool Remove(KeyValuePair<string, StringValues> item) => Contains(item) && Remove(item.Key);

    public void CopyTo(KeyValuePair<string, StringValues>[] array, int arrayIndex) =>
        Fields.CopyTo(array.AsSpan(arrayIndex));

    public IEnumerator<KeyValuePair<string, StringValues>> GetEnumerator() => _fields.Take(Count).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private int IndexOf(string key)
    {
        for (int index = 0; index < Count; index++)
        {
            if (string.Equals(_fields[index].Key, key, StringComparison.OrdinalIgnoreCase))
            {
                return index;
            }
        }

        return -1;
    }

    private void Append(string key, StringValues value)
    {
        if (Count == _fields.Length)
        {
            Array.Resize(ref _fields, Math.Max(FirstCapacity, 2 * Count));
        }

        _fields[Count++] = new(key, value);
    }

    private void RemoveAt(int index)
    {
        if (index >= 0)
        {
            Array.Copy(_fields, index + 1, _fields, index, Count - index - 1);
            _fields[--Count] = default;
        }
    }
}
