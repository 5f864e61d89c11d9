using System.Net;

namespace Keelson.Bench.Load.Driving;

/// <summary>One server process.</summary>
/// <param name="Process">0 if somebody else started it.</param>
/// <param name="Folder">Where its data is; null when that is not known.</param>
internal sealed record TargetMember(IPEndPoint EndPoint, int Process, string? Folder = null);
