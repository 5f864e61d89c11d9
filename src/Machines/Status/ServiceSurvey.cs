using System.Net;
using Keelson.Base;
using Keelson.Client;
using Keelson.Hosting.Local;
using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Machines.Status;

/// <summary>Checks users' Services from a master. If its reads fail, the check of the API says so.</summary>
internal sealed class ServiceSurvey(MachineFacts facts, ApiClient client, TimeProvider time)
{
    /// <returns>A result for each of those nodes that was tried.</returns>
    public async Task<Dictionary<string, CheckResult>> TryNodePortAsync(HashSet<string> names)
    {
        Dictionary<string, IPAddress> nodes =
            (from node in facts.Nodes
             where names.Contains(node.Name) && node is { IsNoEntrance: false, DirectAddress: not null }
             select (node.Name, node.DirectAddress!)).ToDictionary();
        (int? port, _) = await TimedQuery.RunAsync(CheckPages.Patience, time, async end => nodes.Count == 0
            ? null
            : await NodePortRound.ChoosePortAsync(
                client,
                await MachineSurvey.ListAsync(client, "spec.type!=ClusterIP", static (Service each) => each, end),
                end));
        var round = new NodePortRound(target => Knock.AtAsync(target, Knock.Patience, time), time);
        return port is null ? [] : await round.RunAsync(nodes, port.Value, facts.OwnName);
    }

    /// <returns>The ready endpoints of all Services, and the Services that lead to no pod.</returns>
    public async Task<(ReadyEndpoint[] Ready, Dictionary<ObjectKey, bool> Empty)> ListEndpointsAsync()
    {
        (List<SliceFacts>? slices, _) = await TimedQuery.RunAsync(
            CheckPages.Patience,
            time,
            end => MachineSurvey.ListAsync<EndpointSlice, SliceFacts>(client, "", EndpointTruth.Describe, end));
        slices ??= [];
        return ([.. slices.SelectMany(static slice => slice.Ready)], EndpointTruth.FindEmptyServices(slices));
    }

    /// <summary>Slices follow their pods with a delay, so only an endpoint that stays wrong counts.</summary>
    /// <param name="before">As they were before the nodes listed their pods.</param>
    public async Task<ReadyEndpoint[]> FindWrongEndpointsAsync(ReadyEndpoint[] before, CheckedMachine[] nodes)
    {
        // Another network plugin gives its pods addresses from any node's range.
        IPNetwork[] ranges =
        [
            .. from node in nodes
               where node is { Pods: not null, Echoes.Count: > 0 }
               join known in facts.Nodes on node.Name equals known.Name
               from range in Network.Addresses.ParseNetworks(known.PodRanges)
               select range,
        ];
        ReadyEndpoint[] wrong =
            EndpointTruth.FindWrong(before, ranges, nodes.SelectMany(static node => node.Pods ?? []));
        long started = time.GetTimestamp();
        while (wrong.Length > 0 && time.GetElapsedTime(started) < CheckPages.Patience)
        {
            await Task.Delay(RetryDelays.AfterFailure, time);
            wrong = [.. wrong.Intersect((await ListEndpointsAsync()).Ready)];
        }

        return wrong;
    }
}
