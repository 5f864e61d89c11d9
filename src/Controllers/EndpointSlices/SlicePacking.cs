using Keelson.Objects.DiscoveryV1;

namespace Keelson.Controllers.EndpointSlices;

/// <summary>
/// Distributes endpoints over slices so that few slices change: every node reads each change. Endpoints stay where they
/// are; new ones go to slices that change anyway, then to the fullest with room for all, then to new slices.
/// </summary>
internal static class SlicePacking
{
    public const int EndpointsMax = 100;

    /// <param name="targets">All that shall be in the slices.</param>
    /// <param name="slices">The slices that exist.</param>
    /// <param name="newSlice">Makes an empty slice.</param>
    public static IEnumerable<EndpointSlice> Pack(
        IEnumerable<Target> targets, EndpointSlice[] slices, Func<EndpointSlice> newSlice)
    {
        IGrouping<string, Target>[] groups = [.. targets.GroupBy(static target => KeyOf(target.Ports))];
        List<EndpointSlice> all =
        [
            .. groups.SelectMany(group => PackGroup(
                [.. group], [.. slices.Where(slice => KeyOf(slice.Ports ?? []) == group.Key)], newSlice)),
        ];
        // A service without endpoints gets one empty slice, to show that it was reconciled.
        return all.Count > 0 ? all : [Empty(slices.FirstOrDefault() ?? newSlice())];
    }

    private static List<EndpointSlice> PackGroup(Target[] targets, EndpointSlice[] slices, Func<EndpointSlice> newSlice)
    {
        Dictionary<string, Endpoint> left = targets.ToDictionary(
            static target => target.Endpoint.TargetRef!.Uid, static target => target.Endpoint, StringComparer.Ordinal);
        List<EndpointSlice> all = [];
        List<EndpointSlice> changed = [];
        foreach (EndpointSlice slice in slices)
        {
            EndpointSlice copy = slice.Clone();
            copy.Endpoints = [.. (slice.Endpoints ?? []).Select(old => Take(left, old)).OfType<Endpoint>()];
            all.Add(copy);
            if (!copy.DeepEquals(slice))
            {
                changed.Add(copy);
            }
        }

        var rest = new Queue<Endpoint>(left.Values);
        foreach (EndpointSlice slice in changed.OrderByDescending(static slice => slice.Endpoints!.Count))
        {
            Fill(slice, rest);
        }

        EndpointSlice? fitting = all.Where(slice => slice.Endpoints!.Count + rest.Count <= EndpointsMax)
            .MaxBy(static slice => slice.Endpoints!.Count);
        while (rest.Count > 0)
        {
            EndpointSlice next = fitting ?? newSlice();
            if (fitting is null)
            {
                next.Ports = targets[0].Ports;
                next.Endpoints = [];
                all.Add(next);
            }

            Fill(next, rest);
        }

        return all.FindAll(static slice => slice.Endpoints!.Count > 0);
    }

    private static Endpoint? Take(Dictionary<string, Endpoint> left, Endpoint old) =>
        old.TargetRef is { } pod && left.Remove(pod.Uid, out Endpoint? current) ? current : null;

    private static void Fill(EndpointSlice slice, Queue<Endpoint> rest)
    {
        while (slice.Endpoints!.Count < EndpointsMax && rest.TryDequeue(out Endpoint? next))
        {
            slice.Endpoints.Add(next);
        }
    }

    private static EndpointSlice Empty(EndpointSlice slice)
    {
        EndpointSlice copy = slice.Clone();
        copy.Ports = [];
        copy.Endpoints = [];
        return copy;
    }

    public static string KeyOf(IEnumerable<EndpointPort> ports) => string.Join(
        ' ', ports.Select(static port => $"{port.Name}/{port.Protocol}/{port.Port}/{port.AppProtocol}")
            .Order(StringComparer.Ordinal));
}
