using Keelson.Objects.Protobuf;

namespace Keelson.Objects;

/// <summary>Reads a whole message.</summary>
internal delegate ApiDocument ProtoMessageReader(ProtoObjectReader message);
