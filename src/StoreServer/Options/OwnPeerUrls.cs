using System.Net;
using Keelson.Base.Net;

namespace Keelson.StoreServer.Options;

/// <summary>
/// A member's URLs in --initial-cluster may be spelled otherwise than those that it advertises: etcd compares the
/// addresses that they resolve to (pkg/netutil: URLStringsEqual).
/// </summary>
internal static class OwnPeerUrls
{
    /// <summary>A pod's name resolves only some seconds after its start.</summary>
    private static readonly TimeSpan PatienceOfNew = TimeSpan.FromSeconds(30);

    /// <summary>A member with data knows who it is, so a silent name server must not hold it up.</summary>
    private static readonly TimeSpan PatienceOfKnown = TimeSpan.FromSeconds(2);

    /// <summary>Whether both flags mean the same, or may do so once their names are resolved.</summary>
    public static bool MayAgree(StoreServerOptions options) => Agree(options, static (one, other) =>
        one.ToIPEndPoint() is not { } first || other.ToIPEndPoint() is not { } second || first.Equals(second));

    /// <summary>
    /// Takes the spelling of --initial-cluster if both mean the same, because all members derive the IDs from that.
    /// </summary>
    /// <exception cref="IOException">They differ, and the member can only found a cluster.</exception>
    public static Task<StoreServerOptions> AlignAsync(StoreServerOptions options, CancellationToken cancellation) =>
        AlignAsync(options, HostAddresses.FindAsync, cancellation);

    internal static async Task<StoreServerOptions> AlignAsync(
        StoreServerOptions options,
        Func<string, CancellationToken, Task<IPAddress[]>> find,
        CancellationToken cancellationToken)
    {
        if (InitialClusterText.FindMismatch(options) is null || !MayAgree(options))
        {
            return options;
        }

        EndpointUrl[] listed = ListedOf(options);
        bool isNew = !DataDirectory.HasMember(options);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(isNew ? PatienceOfNew : PatienceOfKnown);
        Dictionary<string, Task<IPAddress[]>> lookups = listed.Concat(options.InitialAdvertisePeerUrls)
            .Where(static url => !url.IsUnix).Select(static url => url.Host).Distinct()
            .ToDictionary(host => host, host => WaitForAsync(host, find, patience.Token));
        var found = lookups.Keys.Zip(await Task.WhenAll(lookups.Values)).ToDictionary();
        cancellationToken.ThrowIfCancellationRequested();
        if (Agree(options, (one, other) => found[one.Host].Intersect(found[other.Host]).Any()))
        {
            return options with { InitialAdvertisePeerUrls = listed };
        }

        IEnumerable<string> results =
            from each in found
            where HostAddresses.Parse(each.Key) is null
            select $"{each.Key} resolves to {(each.Value is [] ? "nothing" : string.Join<IPAddress>(' ', each.Value))}";
        return InitialClusterText.Check(options).FirstOrDefault() is { } error
            ? throw new IOException($"{error} ({string.Join(", ", results)})")
            : options;
    }

    private static EndpointUrl[] ListedOf(StoreServerOptions options) =>
        InitialClusterText.Parse(options.InitialCluster, out SortedDictionary<string, SortedSet<string>> all) is null
        && all.TryGetValue(options.Name, out SortedSet<string>? urls)
            ? [.. urls.Select(static url => EndpointUrl.Parse(url, out _)!)]
            : [];

    private static bool Agree(StoreServerOptions options, Func<EndpointUrl, EndpointUrl, bool> isSameHost)
    {
        bool IsSame(EndpointUrl one, EndpointUrl other) => one == other
            || (!one.IsUnix && one.Scheme == other.Scheme && one.Port == other.Port && isSameHost(one, other));

        EndpointUrl[] listed = ListedOf(options);
        IReadOnlyList<EndpointUrl> advertised = options.InitialAdvertisePeerUrls;
        return listed.All(one => advertised.Any(other => IsSame(one, other)))
            && advertised.All(one => listed.Any(other => IsSame(one, other)));
    }

    /// <summary>Empty if the name has not resolved in time.</summary>
    private static async Task<IPAddress[]> WaitForAsync(
        string host, Func<string, CancellationToken, Task<IPAddress[]>> find, CancellationToken patience)
    {
        try
        {
            IPAddress[] found;
            while ((found = await find(host, patience)) is [])
            {
                await Task.Delay(RetryDelays.UntilOthersAct, patience);
            }

            return found;
        }
        catch (OperationCanceledException)
        {
            return [];
        }
    }
}
