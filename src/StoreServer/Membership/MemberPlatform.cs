using Keelson.Base.Seams;
using Keelson.Store.Host;
using Keelson.StoreServer.Peers;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Membership;

/// <summary>All that a member's start and membership need from outside, so that the simulation can run them.</summary>
internal sealed record MemberPlatform(IPeerLinks Links, IMemberNotes Notes, ILogger Logger)
{
    public TimeProvider Time { get; init; } = TimeProvider.System;

    public IRandom Random { get; init; } = new SystemRandom();
}
