using System.Collections.Concurrent;
using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Services;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.EndpointObjects;

/// <summary>
/// Keeps the Endpoints of services by <see cref="EndpointsPlan"/>, and deletes them after their services.
/// </summary>
internal sealed class EndpointsController : IController
{
    private readonly ILister<Service> _services;
    private readonly ILister<Endpoints> _endpoints;
    private readonly ServicePods _pods;
    private readonly TriggerTimes _triggers = new();

    /// <summary>Services that were seen. When one goes, so do its Endpoints, whoever has written them.</summary>
    private readonly ConcurrentDictionary<ObjectKey, bool> _served = new();

    public EndpointsController(Watches watches)
    {
        _services = watches.Follow<Service>();
        _endpoints = watches.Follow<Endpoints>();
        _pods = new ServicePods(watches);
    }

    public Plan PlanFor(ObjectKey key, Moment now)
    {
        Endpoints? endpoints = _endpoints.Find(key.Namespace, key.Name);
        if (_services.Find(key.Namespace, key.Name) is not { } service)
        {
            _triggers.Forget(key);
            if (endpoints is null)
            {
                _served.TryRemove(key, out _);
                return Plan.Nothing;
            }

            // Endpoints that users created without a service are kept.
            return _served.ContainsKey(key)
                || endpoints.Metadata.Labels?.GetValueOrDefault(EndpointsPlan.ManagerLabel) == EndpointsPlan.Manager
                    ? new Plan { Writes = [new Write.Delete(endpoints)] }
                    : Plan.Nothing;
        }

        _served[key] = true;
        if (service.Spec.Selector is null or { Count: 0 } || service.Spec.Type == "ExternalName")
        {
            return Plan.Nothing;
        }

        Pod[] pods = [.. _pods.Of(service)];
        return EndpointsPlan.Of(service, pods, endpoints, _triggers.Next(service, pods)) with { Size = pods.Length };
    }
}
