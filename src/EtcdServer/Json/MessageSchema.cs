using System.Collections.Frozen;

namespace Keelson.EtcdServer.Json;

/// <summary>The fields of a message type.</summary>
public sealed class MessageSchema
{
    private FrozenDictionary<string, MessageField> _byName = FrozenDictionary<string, MessageField>.Empty;
    private MessageField?[] _byNumber = [];

    /// <summary>Accepts the name of the .proto file and the one in camel case, as etcd's gateway does.</summary>
    internal MessageField? Find(string name) => _byName.GetValueOrDefault(name);

    internal MessageField? Find(int number) => number < _byNumber.Length ? _byNumber[number] : null;

    /// <summary>Sets the fields after all types exist, because messages may contain each other.</summary>
    internal void Complete(IReadOnlyList<(MessageField Field, string JsonName)> fields)
    {
        _byName = fields.Select(static each => KeyValuePair.Create(each.Field.Name, each.Field))
            .Concat(fields.Where(static each => each.JsonName != each.Field.Name)
                .Select(static each => KeyValuePair.Create(each.JsonName, each.Field)))
            .ToFrozenDictionary();
        _byNumber = new MessageField[fields.Count == 0 ? 0 : fields.Max(static each => each.Field.Number) + 1];
        foreach ((MessageField field, string _) in fields)
        {
            _byNumber[field.Number] = field;
        }
    }
}
