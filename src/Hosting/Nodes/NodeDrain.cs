using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.Base;
using Keelson.Client;
using Keelson.Client.Machines;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.PolicyV1;
using Keelson.Objects.Selection;

namespace Keelson.Hosting.Nodes;

/// <summary>
/// How a node leaves: it is drained, marked and deleted, and its agent ends when it sees that. The mark alone does
/// nothing, as many may change a node and few may delete one. An agent that has missed the deletion learns of it when
/// the masters refuse its certificate.
/// </summary>
/// <param name="client">An administrator's.</param>
/// <param name="progress">Receives a report of the pods that are waited for.</param>
internal sealed class NodeDrain(ApiClient client, string name, TextWriter progress, TimeProvider time)
{
    private const string LeavingKey = "keelson/leaving";

    /// <summary>
    /// A node that replaces its own certificate through a join token is refused as the former machine for a moment, so
    /// only a refusal that lasts is believed.
    /// </summary>
    private static readonly TimeSpan RefusalMin = TimeSpan.FromSeconds(3);

    /// <summary>Completes when this node has left the cluster, so that its agent can exit.</summary>
    /// <param name="seen">Gets each version of the Node until then.</param>
    public static async Task WaitForRemovalAsync(
        ApiClient own, string name, TimeProvider time, CancellationToken cancellation, Action<Node>? seen = null)
    {
        var selection = new ListOptions { FieldSelector = FieldSelectorText.OfName(name) };
        long? refusedAt = null;
        while (true)
        {
            try
            {
                await foreach (WatchEvent<Node> change in own.WatchAsync<Node>("", selection, cancellation))
                {
                    ObjectMeta metadata = change.Object.Metadata;
                    if (change.Type == WatchEventType.Deleted && metadata.Annotations?.ContainsKey(LeavingKey) == true)
                    {
                        return;
                    }

                    refusedAt = null;
                    seen?.Invoke(change.Object);
                    selection.ResourceVersion = metadata.ResourceVersion;
                }
            }
            catch (Exception exception) when (exception is ApiException or HttpRequestException or IOException)
            {
                if (exception is ApiException { IsExpired: true })
                {
                    selection.ResourceVersion = "";
                }

                refusedAt = MachineRegister.ProvesRemoval(exception) ? refusedAt ?? time.GetTimestamp() : null;
                if (refusedAt is { } since && time.GetElapsedTime(since) >= RefusalMin)
                {
                    return;
                }
            }

            await Task.Delay(RetryDelays.AfterFailure, time, cancellation);
        }
    }

    /// <summary>Pods of a node that is not ready are not waited for: nobody would report their end.</summary>
    /// <param name="node">As it was read.</param>
    /// <param name="timeout">How long to wait for pods that their budgets keep, or that end slowly.</param>
    /// <exception cref="IOException">Pods are left after that time.</exception>
    public async Task RunAsync(Node node, TimeSpan timeout)
    {
        await PatchAsync(node, """{"spec":{"unschedulable":true}}""");
        long started = time.GetTimestamp();
        string printed = "";
        while (await client.FindAsync<Node>("", name) is { } now && NodeStates.IsReady(now)
            && await EvictAsync() is { Length: > 0 } left)
        {
            if (time.GetElapsedTime(started) > timeout)
            {
                throw new IOException(
                    $"{name} still has {left}. It takes no new pods: try again with a longer --timeout, or keep it "
                    + $"with `kubectl uncordon {name}`. If the machine is not to be trusted, add --now");
            }

            if (left != printed)
            {
                printed = left;
                await progress.WriteLineAsync($"waiting for {left}");
            }

            await Task.Delay(RetryDelays.UntilOthersAct, time);
        }

        await DeleteAsync(dropsFinalizers: false);
    }

    /// <summary>Deletes the Node, if there is one, so that its agent ends.</summary>
    /// <param name="dropsFinalizers">For a node that is not trusted, since it can give itself finalizers.</param>
    public async Task DeleteAsync(bool dropsFinalizers)
    {
        var node = new Node { Metadata = { Name = name } };
        var metadata = new JsonObject { ["annotations"] = new JsonObject { [LeavingKey] = "true" } };
        if (dropsFinalizers)
        {
            metadata["finalizers"] = null;
        }

        try
        {
            await PatchAsync(node, new JsonObject { ["metadata"] = metadata }.ToJsonString());
            await client.DeleteAsync(node);
        }
        catch (ApiException exception) when (exception.IsNotFound)
        {
            // It is gone already.
        }
    }

    /// <summary>DaemonSet pods and static pods are not evicted; they end with the node.</summary>
    private static bool CanMove(Pod pod) => pod.Status.Phase is not ("Succeeded" or "Failed")
        && pod.Metadata.Annotations?.ContainsKey(WellKnown.MirrorAnnotation) != true
        && pod.Metadata.OwnerReferences?.Exists(
            static reference => reference is { Controller: true, Kind: "DaemonSet" }) != true;

    private async Task PatchAsync(Node node, string patch) =>
        await client.PatchAsync(node, Encoding.UTF8.GetBytes(patch), PatchType.Merge);

    /// <summary>Returns which pods are left; empty for none.</summary>
    private async Task<string> EvictAsync()
    {
        const int NamedMax = 3;
        var selection = new ListOptions { FieldSelector = $"spec.nodeName={name}" };
        Pod[] pods = [.. (await client.ListAsync<Pod>("", selection)).Items.Where(CanMove)];
        string[] left = await Task.WhenAll(pods.Select(EvictAsync));
        return string.Join(", ", left.Take(NamedMax))
            + (left.Length > NamedMax ? $" and {left.Length - NamedMax} more" : "");
    }

    private async Task<string> EvictAsync(Pod pod)
    {
        ObjectMeta metadata = pod.Metadata;
        string podKey = $"{metadata.Namespace}/{metadata.Name}";
        var request = new ApiRequest(ApiVerb.Create, Pod.Definition)
        {
            Namespace = metadata.Namespace,
            Name = metadata.Name,
            Subresource = "eviction",
            Body = new Eviction
            {
                Metadata = new() { Namespace = metadata.Namespace, Name = metadata.Name },
                DeleteOptions = new() { Preconditions = new() { Uid = metadata.Uid } },
            },
        };
        try
        {
            if (metadata.DeletionTimestamp is null)
            {
                await client.Connection.SendAsync(request, default);
            }

            return podKey;
        }
        catch (ApiException exception) when (exception.Code == (int)HttpStatusCode.TooManyRequests)
        {
            return $"{podKey} (kept by its disruption budget)";
        }
        catch (ApiException exception)
            when (exception.IsNotFound || exception.IsConflict || exception.IsNamespaceTerminating)
        {
            return podKey;
        }
    }
}
