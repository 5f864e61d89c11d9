using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Keelson.Base.Codec;
using Keelson.Client;
using Keelson.Hosting.Local;
using Keelson.NodeAgent.Checks;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Machines.Checks;

/// <summary>
/// Creates a Service for each check, which leads every node to its own echo. The rules of older Services stay in the
/// kernel, so only a new one shows that a node still follows the API. A master does this, and not the command that
/// asks, because the Service must also go if that command is interrupted.
/// </summary>
/// <param name="connect">Throws <see cref="IOException"/> while the master is starting.</param>
internal sealed class TrialServices(Func<ApiClient> connect, string master, TimeProvider time)
{
    private readonly string _owner = MasterChecks.NameOf(master);

    /// <summary>When each Service lapses, by its name.</summary>
    private readonly ConcurrentDictionary<string, ITimer> _lapses = [];

    /// <param name="echoes">Each as NODE=ADDRESS:PORT.</param>
    /// <returns>A result with the Service's name as its target, and the Service's address as the only echo.</returns>
    public async Task<CheckPage> OfferAsync(IEnumerable<string> echoes)
    {
        ApiClient client = connect();
        string name = $"{_owner}-{Random.Shared.GetHexString(8, lowercase: true)}";
        _lapses[name] =
            time.CreateTimer(state => _ = WithdrawAsync(name), null, CheckPages.Lapse, Timeout.InfiniteTimeSpan);
        (IPEndPoint? address, QueryFailure? error) = await TimedQuery.RunAsync(
            CheckPages.Patience, time, end => CreateAsync(client, name, Parse(echoes), end));
        if (address is not null)
        {
            return new CheckPage([CheckResult.Of(CheckKinds.NewService, name, error: null)], [$"{address}"], []);
        }

        await WithdrawAsync(name);
        return CheckPage.Of(CheckResult.Skip(CheckKinds.NewService, $"no Service could be created: {error}"));
    }

    /// <summary>Also deletes the Services that an earlier process of this master has left.</summary>
    public async Task<CheckPage> WithdrawAsync(string name)
    {
        if (_lapses.TryRemove(name, out ITimer? lapse))
        {
            await lapse.DisposeAsync();
        }

        // The next call deletes what this one cannot.
        await TimedQuery.RunAsync(CheckPages.Patience, time, async end =>
            await DeleteEndedAsync<EndpointSlice>(end) + await DeleteEndedAsync<Service>(end));
        return CheckPage.Of();
    }

    private static (string Node, IPEndPoint Echo)[] Parse(IEnumerable<string> echoes) =>
    [
        .. from text in echoes
           let parts = text.Split('=')
           let echo = IPText.TryParseEndPoint(parts[^1], out IPEndPoint? parsed) ? parsed : null
           where echo is not null
           select (parts[0], echo),
    ];

    private ObjectMeta CreateMetadata(string name) => new()
    {
        Namespace = WellKnown.CheckNamespace,
        Name = name,
        Labels = new() { [MasterChecks.Label] = _owner, [WellKnown.ServiceNameLabel] = name },
    };

    private async Task<IPEndPoint> CreateAsync(
        ApiClient client, string name, (string Node, IPEndPoint Echo)[] echoes, CancellationToken end)
    {
        var spec = new ServiceSpec { InternalTrafficPolicy = "Local", Ports = [new() { Port = Echo.Port }] };
        Service service = await client.CreateAsync(new Service { Metadata = CreateMetadata(name), Spec = spec }, end);
        IPAddress address = IPText.Parse(service.Spec.ClusterIP);
        var slice = new EndpointSlice
        {
            Metadata = CreateMetadata(name),
            AddressType = address.AddressFamily == AddressFamily.InterNetwork ? "IPv4" : "IPv6",
            Ports = [new() { Port = Echo.Port }],
            Endpoints =
            [
                .. from each in echoes
                   where each.Echo.AddressFamily == address.AddressFamily
                   select new Endpoint { Addresses = [$"{each.Echo.Address}"], NodeName = each.Node },
            ],
        };
        await client.CreateAsync(slice, end);
        return new IPEndPoint(address, Echo.Port);
    }

    /// <returns>How many there were.</returns>
    private async Task<int> DeleteEndedAsync<T>(CancellationToken end)
        where T : KubernetesObject, IDescribedKind
    {
        ApiClient client = connect();
        var own = new ListOptions { LabelSelector = $"{MasterChecks.Label}={_owner}" };
        T[] ended =
        [
            .. (await client.ListAsync<T>(WellKnown.CheckNamespace, own, end)).Items
                .Where(each => !_lapses.ContainsKey(each.Metadata.Name)),
        ];
        await Task.WhenAll(ended.Select(each => MasterChecks.DeleteAsync(client, each, end)));
        return ended.Length;
    }
}
