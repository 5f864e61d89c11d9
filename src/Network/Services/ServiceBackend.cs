namespace Keelson.Network.Services;

/// <summary>An endpoint that gets connections.</summary>
/// <param name="MayBeLocal">The endpoint may be a pod of this node, and so its own client.</param>
internal sealed record ServiceBackend(IPEndPoint Address, bool MayBeLocal);
