using Keelson.Base.Identity;

namespace Keelson.EtcdServer.Discovery;

/// <summary>A member as it registered at the discovery service.</summary>
/// <param name="Key">Its key at the service.</param>
/// <param name="Urls">As in --initial-cluster.</param>
/// <param name="Created">The revision of its registration; the earliest members form the cluster.</param>
internal sealed record RegisteredMember(string Key, string Urls, Revision Created);
