using Keelson.ApiServer.Registry.Resources;

namespace Keelson.ApiServer.History;

/// <summary>A write that is about to be committed.</summary>
/// <param name="Value">The object afterwards; for a removal, its last state.</param>
/// <param name="Stored">The value that it replaces; empty for a creation, or if it cannot be read.</param>
/// <param name="IsDelete">The request is a deletion, which may only mark the object.</param>
internal readonly record struct ObjectWritten(
    WriteRequest Request, KubernetesObject Value, ReadOnlyMemory<byte> Stored, bool IsDelete);
