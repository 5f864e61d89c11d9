using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Devices;
using Keelson.Scheduler.Volumes;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Scheduler.Decisions;

/// <summary>What is to be done about a pod.</summary>
internal abstract record Decision(Pod Pod)
{
    /// <summary>Bind the pod to the node.</summary>
    public sealed record Bind(Pod Pod, string Node) : Decision(Pod);

    /// <summary>Reserve volumes for its claims on the node; the pod is bound once its claims are bound.</summary>
    public sealed record Reserve(Reservation Reservation) : Decision(Reservation.Pod);

    /// <summary>Write its devices into its ResourceClaims; the pod is bound after that.</summary>
    public sealed record Claim(DeviceReservation Reservation) : Decision(Reservation.Pod);

    /// <summary>Release the devices of one of its claims, so that others can be chosen.</summary>
    public sealed record Deallocate(Pod Pod, ResourceClaim Target, string Reason) : Decision(Pod);

    /// <summary>Ask the extenders, and resume the attempt with their response.</summary>
    public sealed record Consult(Pod Pod, ExtenderExchange Asked, Func<TimeSpan, Decision> Conclude) : Decision(Pod);

    /// <summary>The attempt has failed, and it is tried again.</summary>
    public sealed record GiveUp(Pod Pod, string Reason) : Decision(Pod);

    /// <summary>The pod waits until the victims have left the node.</summary>
    /// <param name="Node">Where the pod will run.</param>
    /// <param name="Reason">Why the pod fits nowhere today.</param>
    public sealed record Preempt(Pod Pod, string Node, IReadOnlyList<PodRow> Victims, string Reason) : Decision(Pod);

    /// <summary>The pod waits until the cluster changes.</summary>
    public sealed record Wait(Pod Pod, string Reason) : Decision(Pod)
    {
        /// <summary>The node where its victims are still terminating; empty if there is none.</summary>
        public string Node { get; init; } = "";
    }
}
