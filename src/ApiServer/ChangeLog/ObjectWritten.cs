using Keelson.ApiServer.Registry.Resources;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>A write that is about to be committed.</summary>
/// <param name="Value">The object afterwards; for a removal, its last state.</param>
/// <param name="Stored">The value that the write replaces; empty for a creation, or if it cannot be read.</param>
/// <param name="IsDelete">The request is a deletion, which may only mark the object.</param>
internal readonly record struct ObjectWritten(
    WriteRequest Request, KubernetesObject Value, ReadOnlyMemory<byte> Stored, bool IsDelete);
