using Keelson.Base.Codec;
using Keelson.Client;
using Keelson.Objects.Json;

namespace Keelson.Scheduler.Writes;

/// <summary>Changes a condition of a pod, and nothing that others write.</summary>
internal static class PodStatusPatch
{
    /// <summary>Says why the pod has no node. Null if it says so already.</summary>
    /// <param name="pod">As last seen.</param>
    /// <param name="reason">For people.</param>
    /// <param name="node">Where the pod will run when its victims have terminated; empty if nowhere.</param>
    /// <param name="time">The time of the change.</param>
    public static ApiRequest? Waiting(Pod pod, string reason, string node, TimeProvider time) =>
        Unscheduled(pod, ("Unschedulable", reason), node, time);

    /// <summary>The patch for a pod that had a node, and could not go there.</summary>
    public static ApiRequest? Failed(Pod pod, string reason, TimeProvider time) =>
        Unscheduled(pod, ("SchedulerError", reason), "", time);

    /// <summary>
    /// The same after a failed binding. Applies only to this version of the pod, since a binding that timed out may
    /// have been stored.
    /// </summary>
    public static ApiRequest? NotBound(Pod pod, string reason, TimeProvider time) =>
        Unscheduled(pod, ("SchedulerError", reason), "", time, pod.Metadata.ResourceVersion);

    /// <summary>
    /// Records which scheduler preempted the pod. Its nomination is left out: a binding may have cleared it since, and
    /// then it cannot be set again.
    /// </summary>
    public static ApiRequest Preempted(Pod pod, string scheduler, TimeProvider time) => Of(
        pod,
        new PodCondition
        {
            Type = "DisruptionTarget",
            Status = "True",
            Reason = "PreemptionByScheduler",
            Message = $"{scheduler}: preempting to accommodate a higher priority pod",
            LastTransitionTime = time.GetUtcNow(),
        },
        node: null);

    private static ApiRequest? Unscheduled(
        Pod pod, (string Word, string Reason) why, string node, TimeProvider time, string? version = null)
    {
        (string word, string reason) = why;
        PodCondition? before = pod.Status.Conditions?.Find(static condition => condition.Type == "PodScheduled");
        if (before?.Status == "False" && before.Message == reason && pod.Status.NominatedNodeName == node
            && before.ObservedGeneration == pod.Metadata.Generation)
        {
            return null;
        }

        var condition = new PodCondition
        {
            Type = "PodScheduled",
            Status = "False",
            Reason = word,
            Message = reason,
            LastTransitionTime = before?.Status == "False" ? before.LastTransitionTime : time.GetUtcNow(),
        };
        return Of(pod, condition, node, version);
    }

    private static ApiRequest Of(Pod pod, PodCondition condition, string? node, string? version = null)
    {
        var buffer = new PooledBuffer();
        var json = new JsonWriter(buffer);
        json.BeginObject();
        if (version is not null)
        {
            json.Property("metadata");
            json.BeginObject();
            json.Property("resourceVersion");
            json.Text(version);
            json.EndObject();
        }

        json.Property("status");
        json.BeginObject();
        json.Property("conditions");
        json.BeginArray();
        json.Separate();
        Write(json, condition, pod.Metadata.Generation);
        json.EndArray();
        if (node is not null)
        {
            // An empty name removes the field.
            json.Property("nominatedNodeName");
            Write(json, node);
        }

        json.EndObject();
        json.EndObject();
        byte[] patch = buffer.Written.ToArray();
        buffer.Release();
        return new ApiRequest(ApiVerb.Patch, Pod.Definition)
        {
            Namespace = pod.Metadata.Namespace,
            Name = pod.Metadata.Name,
            Subresource = "status",
            Patch = patch,
            PatchType = PatchType.StrategicMerge,
        };
    }

    private static void Write(JsonWriter json, PodCondition condition, long generation)
    {
        json.BeginObject();
        foreach ((string name, string value) in new[]
        {
            ("type", condition.Type), ("status", condition.Status), ("reason", condition.Reason),
            ("message", condition.Message),
        })
        {
            json.Property(name);
            json.Text(value);
        }

        json.Property("observedGeneration");
        json.Number(generation);
        json.Property("lastTransitionTime");
        json.Time(condition.LastTransitionTime!.Value, withMicroseconds: false);
        json.EndObject();
    }

    private static void Write(JsonWriter json, string text)
    {
        if (text.Length > 0)
        {
            json.Text(text);
        }
        else
        {
            json.Null();
        }
    }
}
