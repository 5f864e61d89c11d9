using Keelson.Base.Seams;
using Keelson.Objects.ResourceV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Scheduler.Devices;

/// <summary>Writes down what a search has chosen for a claim, as drivers and nodes read it.</summary>
internal static class AllocationResults
{
    /// <param name="chosen">For this claim only.</param>
    public static AllocationResult Of(ResourceClaim claim, DeviceChoice[] chosen, string node, IRandom random)
    {
        RequestAlternative[] asks = [.. chosen.Select(static choice => choice.Ask).Distinct()];
        List<DeviceAllocationConfiguration> config = [.. ConfigOfClasses(asks), .. ConfigOf(claim, asks)];
        return new AllocationResult
        {
            Devices =
            {
                Results = chosen.Length == 0 ? null : [.. chosen.Select(choice => ResultOf(choice, random))],
                Config = config.Count == 0 ? null : config,
            },
            NodeSelector = SelectorOf([.. chosen.Select(static choice => choice.Device)], node),
        };
    }

    /// <summary>Whether both give the same devices. A server may have dropped other fields.</summary>
    public static bool AreSame(AllocationResult left, AllocationResult right) =>
        (left.Devices.Results ?? []).Select(KeyOf).SequenceEqual((right.Devices.Results ?? []).Select(KeyOf));

    private static (string, DeviceId, string?) KeyOf(DeviceRequestAllocationResult result) =>
        (result.Request, DeviceId.Of(result), result.ShareID);

    private static DeviceRequestAllocationResult ResultOf(DeviceChoice choice, IRandom random) => new()
    {
        Request = choice.Ask.Name,
        Driver = choice.Device.Id.Driver,
        Pool = choice.Device.Id.Pool,
        Device = choice.Device.Id.Name,
        AdminAccess = choice.Ask.IsAdmin ? true : null,
        Tolerations = choice.Ask.Tolerations,
        BindingConditions = choice.Device.Spec.BindingConditions,
        BindingFailureConditions = choice.Device.Spec.BindingFailureConditions,
        ShareID = choice.Shares is null ? null
            : new Guid([.. BitConverter.GetBytes(random.Next()), .. BitConverter.GetBytes(random.Next())]).ToString(),
        ConsumedCapacity = choice.Shares is { Count: > 0 } ? choice.Shares : null,
    };

    private static IEnumerable<DeviceAllocationConfiguration> ConfigOfClasses(RequestAlternative[] asks) =>
        from users in asks.GroupBy(static ask => ask.Class!)
        from config in users.Key.Spec.Config ?? []
        select new DeviceAllocationConfiguration
        {
            Source = "FromClass",
            Requests = [.. users.Select(static ask => ask.Name)],
            Opaque = config.Opaque,
        };

    /// <summary>Without the settings of alternatives that were not chosen.</summary>
    private static IEnumerable<DeviceAllocationConfiguration> ConfigOf(
        ResourceClaim claim, RequestAlternative[] asks) =>
        from config in claim.Spec.Devices.Config ?? []
        where config.Requests is null or [] || Array.Exists(asks, ask => ask.IsAmong(config.Requests))
        select new DeviceAllocationConfiguration
        {
            Source = "FromClaim",
            Requests = config.Requests,
            Opaque = config.Opaque,
        };

    /// <summary>The nodes that reach all the devices; null for every node. A device's selector has one term.</summary>
    private static NodeSelector? SelectorOf(OfferedDevice[] devices, string node)
    {
        NodeSelectorTerm[] terms =
            [.. devices.SelectMany(static device => device.Reach.Selector?.NodeSelectorTerms ?? [])];
        NodeSelectorTerm all =
            Array.Exists(devices, static device => device.Reach.Name is not null || device.Spec.BindsToNode == true)
            ? new() { MatchFields = [new() { Key = "metadata.name", Operator = "In", Values = [node] }] }
            : new()
            {
                MatchFields = Unite(terms.SelectMany(static term => term.MatchFields ?? [])),
                MatchExpressions = Unite(terms.SelectMany(static term => term.MatchExpressions ?? [])),
            };
        return all is { MatchFields: null, MatchExpressions: null } ? null : new() { NodeSelectorTerms = [all] };
    }

    private static List<NodeSelectorRequirement>? Unite(IEnumerable<NodeSelectorRequirement> all) =>
        all.DistinctBy(static each => (each.Key, each.Operator, string.Join(
            ',', (each.Values ?? []).Order(StringComparer.Ordinal)))).ToList()
            is [_, ..] distinct ? distinct : null;
}
