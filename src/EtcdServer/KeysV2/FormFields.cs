using System.Text;
using Keelson.Base.Codec;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>
/// The parameters of a request, from its body and its query, as Go's net/http reads them: the first value of a name
/// counts, and the body's come before the query's.
/// </summary>
internal sealed class FormFields
{
    private readonly Dictionary<string, byte[]> _fields = [];

    /// <summary>The first thing that could not be read, in Go's words; null when there is none.</summary>
    public string? Error { get; private set; }

    public static FormFields Read(ReadOnlySpan<byte> body, ReadOnlySpan<byte> query)
    {
        var fields = new FormFields();
        fields.Add(body);
        fields.Add(query);
        return fields;
    }

    public bool Contains(string name) => _fields.ContainsKey(name);

    /// <summary>Empty when there is none of this name.</summary>
    public byte[] ValueOf(string name) => _fields.GetValueOrDefault(name) ?? [];

    /// <summary>
    /// False for a value that Go does not accept as a boolean (strconv.ParseBool); an absent one reads as false.
    /// </summary>
    public bool TryReadBoolean(string name, out bool value)
    {
        bool? read = GoBoolean.Parse(Encoding.UTF8.GetString(ValueOf(name)));
        value = read == true;
        return read is not null || !Contains(name);
    }

    /// <summary>False for a value that is not a number; an absent one reads as 0.</summary>
    public bool TryReadNumber(string name, out ulong value)
    {
        value = 0;
        return !Contains(name)
            || ulong.TryParse(ValueOf(name), NumberStyles.None, CultureInfo.InvariantCulture, out value);
    }

    private void Add(ReadOnlySpan<byte> text)
    {
        foreach (Range range in text.Split((byte)'&'))
        {
            ReadOnlySpan<byte> pair = text[range];
            if (pair.Contains((byte)';'))
            {
                Error ??= "invalid semicolon separator in query";
            }
            else if (!pair.IsEmpty)
            {
                AddPair(pair);
            }
        }
    }

    private void AddPair(ReadOnlySpan<byte> pair)
    {
        int equals = pair.IndexOf((byte)'=');
        ReadOnlySpan<byte> name = equals < 0 ? pair : pair[..equals];
        ReadOnlySpan<byte> value = equals < 0 ? [] : pair[(equals + 1)..];
        if (PercentEncoding.TryDecode(name, out byte[] decodedName, out string error, plusIsSpace: true)
            && PercentEncoding.TryDecode(value, out byte[] decodedValue, out error, plusIsSpace: true))
        {
            _fields.TryAdd(Encoding.UTF8.GetString(decodedName), decodedValue);
        }
        else
        {
            Error ??= error;
        }
    }
}
