using Keelson.Objects.MetaV1;
using Keelson.Objects.ResourceV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Scheduler.Devices;

/// <summary>
/// The claim that gives a pod its extended resources on a node where no device plugin offers them (enhancements,
/// keps/sig-scheduling/5004-dra-extended-resource).
/// </summary>
internal sealed class ExtendedClaim
{
    private const int NamePrefixMax = 58;

    private readonly List<DeviceRequest> _requests = [];
    private readonly List<ContainerExtendedResourceRequest> _mappings = [];

    /// <param name="classes">By resource.</param>
    /// <param name="suffix">Makes the name unique.</param>
    public ExtendedClaim(Pod pod, IEnumerable<KeyValuePair<string, string>> classes, string suffix)
    {
        Container[] containers = [.. pod.Spec.InitContainers ?? [], .. pod.Spec.Containers ?? []];
        foreach ((int number, (string resource, string deviceClass)) in classes.Index())
        {
            Add(containers, pod.Spec.InitContainers?.Count ?? 0, (resource, deviceClass, number));
        }

        string prefix = $"{pod.Metadata.Name}-extended-resources-";
        Claim = new ResourceClaim
        {
            Metadata =
            {
                Namespace = pod.Metadata.Namespace,
                Name = prefix[..Math.Min(prefix.Length, NamePrefixMax)] + suffix,
                Annotations = new() { [DeviceClaims.ExtendedAnnotation] = "true" },
                Finalizers = [DeviceClaims.Finalizer],
                OwnerReferences = [ReferenceTo(pod)],
            },
            Spec = { Devices = { Requests = _requests } },
        };
    }

    public ResourceClaim Claim { get; }

    /// <summary>Tells the node which container gets which devices.</summary>
    public PodExtendedResourceClaimStatus Status =>
        new() { ResourceClaimName = Claim.Metadata.Name, RequestMappings = _mappings };

    private static OwnerReference ReferenceTo(Pod pod) => new()
    {
        ApiVersion = "v1",
        Kind = "Pod",
        Name = pod.Metadata.Name,
        Uid = pod.Metadata.Uid,
        Controller = true,
    };

    /// <summary>An init container that ends borrows the devices of those that start after it.</summary>
    private void Add(Container[] containers, int initCount, (string Resource, string Class, int Number) what)
    {
        List<DeviceRequest> later = [];
        for (int index = containers.Length - 1; index >= 0; index--)
        {
            Container container = containers[index];
            long missing = container.Resources.Requests?.GetValueOrDefault(what.Resource).Value ?? 0;
            bool ends = index < initCount && container.RestartPolicy != "Always";
            List<DeviceRequest> own = [];
            for (int other = 0; ends && missing > 0 && other < later.Count; other++)
            {
                own.Add(later[other]);
                missing -= later[other].Exactly!.Count;
            }

            if (missing > 0)
            {
                var request = new DeviceRequest
                {
                    Name = $"container-{index}-request-{what.Number}",
                    Exactly = new() { DeviceClassName = what.Class, AllocationMode = "ExactCount", Count = missing },
                };
                own.Add(request);
                later.Add(request);
            }

            _mappings.InsertRange(0, own.Select(request => new ContainerExtendedResourceRequest
            {
                ContainerName = container.Name,
                ResourceName = what.Resource,
                RequestName = request.Name,
            }));
        }

        _requests.AddRange(Enumerable.Reverse(later));
    }
}
