using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Controllers.Services;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.EndpointObjects;

/// <summary>
/// Keeps the older form of EndpointSlices, one object per service, for programs that still read it (kubernetes,
/// pkg/controller/endpoint/endpoints_controller.go).
/// </summary>
internal static class EndpointsPlan
{
    public const string ManagerLabel = "endpoints.kubernetes.io/managed-by";
    public const string Manager = "endpoint-controller";

    private const string CapacityAnnotation = "endpoints.kubernetes.io/over-capacity";

    /// <summary>A larger object would be too much for every reader at each change of a pod.</summary>
    private const int AddressesMax = 1000;

    /// <param name="service">With a selector.</param>
    /// <param name="pods">The pods that the selector matches and that have addresses.</param>
    /// <param name="before">The object; null if there is none.</param>
    /// <param name="trigger">When the change happened that led here; null if nobody knows.</param>
    public static Plan Of(Service service, IEnumerable<Pod> pods, Endpoints? before, DateTimeOffset? trigger)
    {
        Pod[] all =
        [
            .. pods.Where(pod => pod.Metadata.DeletionTimestamp is null || service.Spec.PublishNotReadyAddresses)
                .OrderByDescending(pod => IsReady(service, pod)),
        ];
        Endpoints wanted = before?.Clone() ?? new Endpoints
        {
            Metadata = new ObjectMeta { Name = service.Metadata.Name, Namespace = service.Metadata.Namespace },
        };
        wanted.Subsets = [.. SubsetsOf(service, all.Take(AddressesMax))];
        wanted.Metadata.Labels = new Dictionary<string, string>(service.Metadata.Labels ?? [])
        {
            [ManagerLabel] = Manager,
        };
        if (ServicePorts.IsHeadless(service))
        {
            wanted.Metadata.Labels[WellKnown.HeadlessLabel] = "";
        }

        NoteCapacity(wanted.Metadata, all.Length > AddressesMax);
        if (wanted.DeepEquals(before))
        {
            return Plan.Nothing;
        }

        TriggerTimes.Note(wanted.Metadata, trigger);
        return new Plan { Writes = [before is null ? new Write.Create(wanted) : new Write.Update(wanted)] };
    }

    private static void NoteCapacity(ObjectMeta metadata, bool isOver)
    {
        if (isOver)
        {
            (metadata.Annotations ??= [])[CapacityAnnotation] = "truncated";
        }
        else
        {
            metadata.Annotations?.Remove(CapacityAnnotation);
        }
    }

    /// <summary>A pod that has none of the service's ports is left out.</summary>
    private static IEnumerable<EndpointSubset> SubsetsOf(Service service, IEnumerable<Pod> pods) =>
        EndpointSubsets.Repack(
            from pod in pods
            let ports = PortsOf(service, pod)
            where ports.Count > 0 || service.Spec.Ports is null or []
            select IsReady(service, pod)
                ? new EndpointSubset { Addresses = [AddressOf(service, pod)], Ports = ports }
                : new EndpointSubset { NotReadyAddresses = [AddressOf(service, pod)], Ports = ports });

    private static EndpointAddress AddressOf(Service service, Pod pod) => new()
    {
        Ip = pod.Status.PodIP,
        Hostname = ServicePorts.HostnameOf(pod, service),
        NodeName = pod.Spec.NodeName,
        TargetRef = ServicePorts.ReferenceTo(pod),
    };

    private static bool IsReady(Service service, Pod pod) =>
        service.Spec.PublishNotReadyAddresses || PodStates.IsReady(pod);

    private static List<EndpointPort> PortsOf(Service service, Pod pod) =>
    [
        .. from port in service.Spec.Ports ?? []
           let number = ServicePorts.Find(port, pod)
           where number is not null
           select new EndpointPort
           {
               Name = port.Name,
               Port = number.Value,
               Protocol = port.Protocol,
               AppProtocol = port.AppProtocol,
           },
    ];
}
