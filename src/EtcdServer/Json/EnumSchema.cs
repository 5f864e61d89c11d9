using System.Collections.Frozen;
using System.Text.Json;
using Google.Protobuf.Reflection;

namespace Keelson.EtcdServer.Json;

/// <summary>The names and numbers of an enum.</summary>
internal sealed class EnumSchema(EnumDescriptorProto type)
{
    private readonly FrozenDictionary<string, int> _numbers =
        type.Value.ToFrozenDictionary(static value => value.Name, static value => value.Number);

    private readonly FrozenDictionary<int, string> _names = type.Value
        .DistinctBy(static value => value.Number)
        .ToFrozenDictionary(static value => value.Number, static value => value.Name);

    public int? NumberOf(JsonElement name) =>
        _numbers.TryGetValue(name.GetString()!, out int number) ? number : null;

    /// <summary>The name, or null for a number that this version does not know.</summary>
    public string? NameOf(int number) => _names.GetValueOrDefault(number);
}
