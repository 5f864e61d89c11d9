using System.Runtime.InteropServices;

namespace Keelson.Objects.Json;

/// <summary>Where a document has a value that <see cref="SharedValues"/> may keep; the default if it may not.</summary>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct SharedKey(int Start, int Length, ulong Hash);
