using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Types.Type;

namespace Keelson.EtcdServer.Json;

/// <summary>A field of a message.</summary>
/// <param name="Name">As in the .proto file; responses use it.</param>
/// <param name="Number">In the encoded message.</param>
/// <param name="IsRepeated">Whether it is a list.</param>
/// <param name="HasPresence">Whether a value of zero differs from none: members of a oneof.</param>
internal sealed record MessageField(string Name, int Number, FieldType Type, bool IsRepeated, bool HasPresence)
{
    /// <summary>The fields of the value, for a field of a message type.</summary>
    public MessageSchema? Message { get; init; }

    /// <summary>The names of the values, for a field of an enum type.</summary>
    public EnumSchema? Enum { get; init; }
}
