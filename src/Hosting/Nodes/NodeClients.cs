using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.Nodes;

/// <summary>How a node reads and writes its cluster's objects.</summary>
/// <param name="Pods">Contains this node's pods, and may contain others.</param>
/// <param name="Network">The informers from which the network is made.</param>
internal sealed record NodeClients(
    ApiClient Client, SharedInformer<Pod> Pods, SharedInformer<Service> Services, SharedInformers Network);
