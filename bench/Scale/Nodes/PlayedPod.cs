using System.Text;
using System.Threading.Channels;
using Keelson.Bench.Scale.Wire;
using Keelson.Objects.AuthenticationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Bench.Scale.Nodes;

/// <summary>The requests that a node sends during the life of one pod, whose container starts at once.</summary>
internal sealed class PlayedPod(NodeContext node, SourceWatches watches, Pod bound, string address)
{
    /// <summary>Four fifths of a token's hour.</summary>
    private const int MinutesPerToken = 48;

    private readonly string _namespacePath = $"/api/v1/namespaces/{bound.Metadata.Namespace}";
    private readonly string _name = bound.Metadata.Name;
    private readonly string _uid = bound.Metadata.Uid;
    private readonly VolumeSource[] _sources = VolumeSource.Of(bound);
    private readonly Channel<int> _dueMinutes = Channel.CreateBounded<int>(1);

    /// <summary>Dropped at the start: the objects of a large cluster would take gigabytes.</summary>
    private Pod? _bound = bound;

    private volatile Pod? _deleted;
    private bool _isWatching;
    private int _minutes;

    private string Path => $"{_namespacePath}/pods/{_name}";

    public void Terminate(Pod deleted)
    {
        _deleted = deleted;
        _dueMinutes.Writer.TryComplete();
    }

    /// <summary>The node's clock: a timer for each pod would take a noticeable share of the machine.</summary>
    public void PassMinute()
    {
        if (++_minutes % MinutesPerToken == 0 || !Volatile.Read(ref _isWatching))
        {
            _dueMinutes.Writer.TryWrite(_minutes);
        }
    }

    public async Task RunAsync()
    {
        await StartAsync();
        await foreach (int minute in _dueMinutes.Reader.ReadAllAsync(node.Stop))
        {
            await WatchSourcesAsync();
            await RefreshAsync(needsToken: minute % MinutesPerToken == 0);
        }

        await StopAsync(_deleted!);
    }

    private async Task StartAsync()
    {
        Pod pod = await ReportAsync(Interlocked.Exchange(ref _bound, null)!, "Pending");
        if (node.Profile.WatchesSourcesAtOnce)
        {
            await WatchSourcesAsync();
        }

        await RefreshAsync(needsToken: true);
        await Task.WhenAll(RecordAsync(pod, "Pulled", "Created", "Started"), ReportRunningAsync(pod));
    }

    private Task WatchSourcesAsync() => Interlocked.Exchange(ref _isWatching, true)
        ? Task.CompletedTask
        : Task.WhenAll(_sources.Select(watches.AcquireAsync));

    private async Task ReportRunningAsync(Pod pod)
    {
        await ReportAsync(pod, "Running");
        node.Pods.RecordStart(pod.Metadata.Labels!["app"], Path);
    }

    private async Task RefreshAsync(bool needsToken)
    {
        foreach (VolumeSource source in _isWatching ? [] : _sources)
        {
            _ = await node.Session.CallAsync(HttpMethod.Get, source.Path, null, node.Stop)
                ?? throw new InvalidDataException($"{source.Path} has disappeared");
        }

        // Admission may not know the pod yet.
        while (needsToken && _deleted is null && await node.Session.CreateAsync<TokenRequest>(
            $"{_namespacePath}/serviceaccounts/default/token", NodeDocuments.Token(_name, _uid), node.Stop) is null)
        {
            await Task.Delay(TimeSpan.FromSeconds(0.5), node.Stop);
        }
    }

    private async Task StopAsync(Pod pod)
    {
        await RecordAsync(pod, "Killing");
        await ReportAsync(pod, "Succeeded");
        if (_isWatching)
        {
            Array.ForEach(_sources, watches.Release);
        }

        DeleteOptions now = new() { GracePeriodSeconds = 0, Preconditions = new Preconditions { Uid = _uid } };
        await node.Session.WriteAsync(HttpMethod.Delete, Path, now, node.Stop);
    }

    private async Task RecordAsync(Pod pod, params string[] reasons)
    {
        foreach (string reason in reasons)
        {
            await node.Session.CreateAsync<Event>(
                $"{_namespacePath}/events", NodeDocuments.PodEvent(node, pod, reason), node.Stop);
        }
    }

    /// <returns>The pod on which the next report builds.</returns>
    private async Task<Pod> ReportAsync(Pod pod, string phase)
    {
        (string path, byte[] change) =
            ($"{Path}/status", Encoding.UTF8.GetBytes(NodeDocuments.PodInPhase(node, phase, address)));
        if (node.Profile.PatchesStatus)
        {
            // A kubelet reads the pod to compute its patch.
            await node.Session.CallAsync(HttpMethod.Get, Path, null, node.Stop);
            await node.Session.CallAsync(HttpMethod.Patch, path, change, node.Stop);
            return pod;
        }

        PodStatus status = WireFormat.Json.Decode<Pod>(change).Status;
        status.QosClass = pod.Status.QosClass;
        status.StartTime ??= pod.Status.StartTime;
        for (Pod? latest = pod; latest is not null; latest = await node.Session.GetAsync<Pod>(Path, node.Stop))
        {
            latest.Status = status;
            latest.Metadata.ManagedFields = null;
            if (await node.Session.WriteAsync(HttpMethod.Put, path, latest, node.Stop) is { } stored)
            {
                return node.Session.Format.Decode<Pod>(stored);
            }
        }

        return pod;
    }
}
