using System.Buffers.Binary;
using System.Net;
using Keelson.Base.Codec;
using Keelson.Client;
using Keelson.Hosting.Clients;
using Keelson.Hosting.Local;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Network.Cni;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.MetaV1;
using Keelson.StoreServer.Logging;

namespace Keelson.Hosting.Nodes;

/// <summary>Makes this machine a part of the cluster's network, as its flags say.</summary>
internal static class MachineNetwork
{
    /// <summary>
    /// Every node may act as this user, who reads what the network needs (docs/operations/security.md).
    /// </summary>
    public const string User = "system:keelson-network";

    /// <summary>
    /// The offset from the Service kubernetes: by convention, DNS has the tenth address of the range.
    /// </summary>
    private const int NameServerOffset = 9;

    /// <param name="options">With the node's name, folders and caches.</param>
    /// <param name="client">May list services, and patch the node.</param>
    public static async Task<NodeNetwork> StartAsync(
        NodeNetworkOptions options, NetworkFeatures features, ApiClient client)
    {
        static string Folder(string given, string usual) => given.Length > 0 ? Path.GetFullPath(given) : usual;

        return await NodeNetwork.StartAsync(options with
        {
            PodNetwork = features.PodNetwork,
            PodMtu = features.PodMtu,
            Client = client,
            CniFolders = new CniFolders(
                Folder(features.CniConfiguration, options.CniFolders.Configuration),
                Folder(features.CniPrograms, options.CniFolders.Programs)),
            HasServices = features.HasServices,
            Announces = features.Announces,
            HasPolicies = features.HasPolicies,
            NameServer = !features.HasDns ? null
                : features.NameServer ?? await FindNameServerAsync(client, CancellationToken.None),
            ClusterDomain = features.ClusterDomain,
            HealthAddress = features.HealthAddress,
            MetricsAddress = features.MetricsAddress,
        });
    }

    /// <summary>
    /// Chooses the client that reads the network's objects, and reduces the features if none is permitted to.
    /// </summary>
    /// <param name="session">The node's own credentials, which are enough if they are an administrator's.</param>
    /// <param name="asNetwork">The same, acting as <see cref="User"/>.</param>
    public static async Task<(NetworkFeatures Features, ApiClient Reader)> FindReaderAsync(
        NetworkFeatures features, ClusterSession session, Func<ApiClient> asNetwork)
    {
        if (!features.HasAny || await FindRefusalAsync(session.Client, features) is null)
        {
            return (features, session.Client);
        }

        ApiClient reader = asNetwork();
        if (await FindRefusalAsync(reader, features) is not { } refusal)
        {
            return (features, reader);
        }

        var trouble = new Trouble(
            "network",
            $"this node provides no pod network, services, policies or DNS: {refusal}",
            $"let it act as {User}, who may list and watch nodes, endpoint slices, network policies, pods and "
            + "namespaces, and restart it");
        session.Logger.LogWarnings([$"{trouble.Text}; {trouble.Advice}"]);
        var none = new NetworkFeatures
        {
            ClusterDns = features.ClusterDns,
            ClusterDomain = features.ClusterDomain,
            Refusal = trouble,
        };
        return (none, reader);
    }

    /// <summary>The same for a process that has nothing to do without the network.</summary>
    /// <exception cref="IOException">Neither client is permitted to read what the features need.</exception>
    public static async Task<ApiClient> RequireReaderAsync(
        NetworkFeatures features, ApiClient own, Func<ApiClient> asNetwork)
    {
        if (await FindRefusalAsync(own, features) is not { } refusal)
        {
            return own;
        }

        ApiClient reader = asNetwork();
        return await FindRefusalAsync(reader, features) is not { } second
            ? reader
            : throw new IOException(
                $"the credentials are not enough: {refusal}; {second}. Give --kubeconfig those of a node, such as its "
                + $"kubelet's, or others that may act as {User}");
    }

    /// <summary>With systemd-resolved, /etc/resolv.conf names a server on loopback, which pods cannot reach.</summary>
    public static string FindResolverFile(string given)
    {
        const string OfResolved = "/run/systemd/resolve/resolv.conf";
        return given.Length > 0 ? given : File.Exists(OfResolved) ? OfResolved : "/etc/resolv.conf";
    }

    /// <summary>Null if the client may read all that the features need.</summary>
    private static async Task<string?> FindRefusalAsync(ApiClient client, NetworkFeatures features)
    {
        var one = new ListOptions { Limit = 1 };
        try
        {
            await client.ListAsync<EndpointSlice>("", one);
            if (features.HasPolicies)
            {
                await client.ListAsync<Pod>("", one);
            }

            return null;
        }
        catch (ApiException exception) when (exception.Code == (int)HttpStatusCode.Forbidden)
        {
            return exception.Message;
        }
    }

    public static async Task<IPAddress> FindNameServerAsync(ApiClient client, CancellationToken cancellation)
    {
        ObjectList<Service> found = await client.ListAsync<Service>(
            "default", new ListOptions { FieldSelector = "metadata.name=kubernetes" }, cancellation);
        string first = found.Items is [var server] ? server.Spec.ClusterIP : "10.96.0.1";
        byte[] address = IPText.Parse(first).GetAddressBytes();
        Span<byte> end = address.AsSpan(^sizeof(uint));
        BinaryPrimitives.WriteUInt32BigEndian(end, BinaryPrimitives.ReadUInt32BigEndian(end) + NameServerOffset);
        return new IPAddress(address);
    }
}
