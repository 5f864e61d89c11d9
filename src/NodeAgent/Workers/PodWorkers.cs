using Keelson.Client;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Values;
using Keelson.Objects.MetaV1;

namespace Keelson.NodeAgent.Workers;

/// <summary>The workers of a node: one for each pod, as long as anything is left of it.</summary>
internal sealed class PodWorkers(AgentContext agent) : IPodReceiver, IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly List<Pod> _lostMirrors = [];
    private readonly PodReporter _reporter = new(agent);
    private readonly PodAdmission _admission = new(agent);
    private readonly MissingPods _missing = new(agent);
    private readonly Dictionary<string, (PodWorker Worker, Task Task)> _workers = new(StringComparer.Ordinal);

    /// <summary>Pods that a restore has brought back while their workers were removing them, by UID.</summary>
    private readonly Dictionary<string, Pod> _returned = new(StringComparer.Ordinal);

    private readonly CancellationTokenSource _stop = new();

    /// <inheritdoc/>
    public void Receive(Pod pod, bool isDeleted)
    {
        if (StaticPodAnnotations.MirrorOf(pod) is { } original)
        {
            ReceiveMirror(original, pod, isDeleted);
            return;
        }

        lock (_gate)
        {
            if (!isDeleted)
            {
                _missing.Cancel(pod.Metadata.Uid);
            }

            if (_workers.TryGetValue(pod.Metadata.Uid, out (PodWorker Worker, Task Task) known))
            {
                Update(known.Worker, pod, isDeleted);
            }
            else if (!isDeleted)
            {
                Start(pod, isDeleted: false, _reporter);
            }
        }
    }

    /// <summary>Mirrors of static pods that the node no longer has; each is returned once.</summary>
    public IReadOnlyList<Pod> TakeLostMirrors()
    {
        lock (_gate)
        {
            Pod[] lost = [.. _lostMirrors];
            _lostMirrors.Clear();
            return lost;
        }
    }

    /// <summary>False if another pod of the name has not ended yet.</summary>
    public bool TryStartStatic(Pod pod, string manifest)
    {
        lock (_gate)
        {
            bool isFree = !_workers.Values.Any(worker => worker.Worker.Pod.Metadata.Name == pod.Metadata.Name
                && worker.Worker.Pod.Metadata.Namespace == pod.Metadata.Namespace);
            if (isFree)
            {
                Start(pod, isDeleted: false, new MirrorReporter(agent, manifest));
            }

            return isFree;
        }
    }

    public IReadOnlyList<PodWorker> List()
    {
        lock (_gate)
        {
            return [.. _workers.Values.Select(static worker => worker.Worker)];
        }
    }

    /// <summary>Null if the node does not have the pod.</summary>
    public Pod? Find(string uid)
    {
        lock (_gate)
        {
            return _workers.TryGetValue(uid, out (PodWorker Worker, Task Task) known) ? known.Worker.Pod : null;
        }
    }

    /// <inheritdoc cref="Find(string)"/>
    public Pod? Find(string ns, string name)
    {
        lock (_gate)
        {
            return _workers.Values.Select(static worker => worker.Worker.ReportedPod)
                .Where(pod => pod.Metadata.Name == name && pod.Metadata.Namespace == ns)
                // A deleted pod of the same name may still be terminating.
                .MaxBy(static pod => pod.Metadata.CreationTimestamp);
        }
    }

    /// <summary>The runtime has changed a pod.</summary>
    public void Wake(string podUid)
    {
        lock (_gate)
        {
            if (_workers.TryGetValue(podUid, out (PodWorker Worker, Task Task) known))
            {
                known.Worker.Wake();
            }
        }
    }

    /// <summary>The runtime may have changed any pod.</summary>
    public void WakeAll()
    {
        foreach (PodWorker worker in List())
        {
            worker.Wake();
        }
    }

    /// <summary>Removes what is left of pods that the API server forgot while no agent ran here.</summary>
    public async Task AdoptAsync(CancellationToken cancellation)
    {
        IReadOnlyList<RuntimeSandbox> sandboxes = await agent.Runtime.ListPodSandboxAsync("", cancellation);
        PodFolder[] folders = agent.Settings.KeepsFiles ? [.. PodFolder.All(agent.Settings.DataDirectory)] : [];
        if (sandboxes.Count == 0 && folders.Length == 0)
        {
            return;
        }

        var own = new ListOptions { FieldSelector = $"spec.nodeName={agent.NodeName}" };
        ObjectList<Pod> list = await agent.Client.ListAsync<Pod>("", own, cancellation);
        Pod[] known = [.. list.Items, .. list.Undecodable.Select(static pod => new Pod { Metadata = pod.Metadata })];
        foreach (PodIdentity left in sandboxes.Select(static sandbox => sandbox.Pod)
            .Where(pod => !agent.Settings.KeepsForeignPods || folders.Any(folder => folder.Uid == pod.Uid))
            .Concat(folders.Where(static folder => folder.IsNamedAsPod)
                .Select(static folder => new PodIdentity("", "", folder.Uid)))
            .DistinctBy(static identity => identity.Uid))
        {
            // A sandbox that was made by hand may have any UID, or none.
            if (PathSegment.IsValid(left.Uid) && !known.Any(pod => pod.Metadata.Uid == left.Uid))
            {
                bool wasStatic = left.Name.Length > 0
                    && known.Any(pod => StaticPodAnnotations.MirrorOf(pod) == left.Uid);
                if (known.Any(pod => pod.Metadata.Name == left.Name && pod.Metadata.Namespace == left.Namespace)
                    || await _missing.IsGoneAsync(left, cancellation))
                {
                    RemoveOrphan(left, wasStatic);
                }
                else
                {
                    _missing.Confirm(left, () => RemoveOrphan(left, wasStatic), _stop.Token);
                }
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        Task[] tasks;
        lock (_gate)
        {
            tasks = [.. _workers.Values.Select(static worker => worker.Task)];
        }

        await Task.WhenAll(tasks);
        _stop.Dispose();
    }

    /// <summary>A stand-in for a deleted pod. Its grace period is unknown, so it gets the minimum.</summary>
    private static Pod PlaceholderOf(PodIdentity left)
    {
        var pod = new Pod();
        pod.Metadata.Namespace = left.Namespace;
        pod.Metadata.Name = left.Name;
        pod.Metadata.Uid = left.Uid;
        pod.Metadata.DeletionGracePeriodSeconds = 1;
        return pod;
    }

    private void Update(PodWorker worker, Pod pod, bool isDeleted)
    {
        string uid = pod.Metadata.Uid;
        _returned.Remove(uid);
        if (worker.IsDeleted && !isDeleted)
        {
            _returned[uid] = pod;
            return;
        }

        if (worker.IsMissing && !isDeleted)
        {
            agent.Orphans.TryRemove(uid, out _);
        }

        worker.IsMissing = isDeleted;
        if (isDeleted && agent.Settings.KeepsFiles && !worker.IsStatic && pod.Metadata.DeletionTimestamp is null)
        {
            agent.Orphans[uid] = true;
            _missing.Confirm(PodIdentity.Of(pod), () => worker.Update(pod, isDeleted: true), _stop.Token);
        }
        else
        {
            worker.Update(pod, isDeleted);
        }
    }

    private void RemoveOrphan(PodIdentity left, bool wasStatic)
    {
        lock (_gate)
        {
            if (!_workers.ContainsKey(left.Uid) && !_stop.IsCancellationRequested)
            {
                agent.Orphans[left.Uid] = true;
                Start(PlaceholderOf(left), isDeleted: true, wasStatic ? new MirrorReporter(agent) : _reporter);
            }
        }
    }

    /// <summary>If somebody changed or deleted a mirror, its pod's worker writes it anew.</summary>
    private void ReceiveMirror(string original, Pod mirror, bool isDeleted)
    {
        lock (_gate)
        {
            if (_workers.TryGetValue(original, out (PodWorker Worker, Task Task) known))
            {
                known.Worker.Wake();
            }
            else if (!isDeleted)
            {
                _lostMirrors.Add(mirror);
            }
        }
    }

    private void Start(Pod pod, bool isDeleted, IPodReporter reporter)
    {
        var worker = new PodWorker(agent, reporter, _admission, pod, isDeleted);
        _workers[pod.Metadata.Uid] = (worker, RunAsync(worker));
    }

    private async Task RunAsync(PodWorker worker)
    {
        // Leave the caller's thread: it holds the lock and delivers the same event to others.
        await Task.Yield();
        try
        {
            await worker.RunAsync(_stop.Token);
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            return;
        }
        catch (Exception exception)
        {
            agent.Logger.WorkerFailed(exception, PodIdentity.Of(worker.Pod).ToString());
        }

        _admission.Release(worker);
        agent.LocalPods?.Remove(worker.Pod.Metadata.Uid);
        lock (_gate)
        {
            string uid = worker.Pod.Metadata.Uid;
            _workers.Remove(uid);
            agent.Orphans.TryRemove(uid, out _);
            if (_returned.Remove(uid, out Pod? returned) && !_stop.IsCancellationRequested)
            {
                Start(returned, isDeleted: false, _reporter);
            }
        }
    }
}
