using System.Globalization;
using Google.Protobuf;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Simulation.ControlPlane;

namespace Keelson.Simulation.Watches;

/// <summary>Watches and resumes as a reflector does, and compares each event with the model.</summary>
internal sealed class WatchClient(WatchRun run, PodQuery query, TimeProvider time, bool isProtobuf)
{
    private readonly List<string> _initial = [];
    private Action _disconnect = static () => { };
    private TimeSpan _absence;
    private long? _rewound;

    /// <summary>0 until the initial events have ended.</summary>
    private long _position;

    /// <summary>Since the watch began, without the one that ends the initial events.</summary>
    private int _bookmarks;

    /// <summary>When the last of those came, or else the watch began.</summary>
    private long _bookmarkedAt;

    /// <param name="from">Where it resumes: null for its position, 0 for initial events.</param>
    public void Disconnect(TimeSpan absence, long? from = null)
    {
        (_absence, _rewound) = (absence, from);
        _disconnect();
    }

    public void RequireCurrent()
    {
        string? missing = _position == 0 ? "its initial events" : run.Pods.FindEvent(query, _position);
        Require(missing is null, $"still lacks {missing}");
    }

    public void RequireBookmarkWithin(TimeSpan period) =>
        Require(time.GetElapsedTime(_bookmarkedAt) <= period, $"has had no bookmark for {period}");

    public async Task RunAsync()
    {
        while (true)
        {
            (_position, _rewound, _absence) = (_rewound ?? _position, null, TimeSpan.FromMilliseconds(100));
            Exception? error = await VirtualThread.CatchAsync(WatchAsync());
            _disconnect = static () => { };
            Require(error is null or OperationCanceledException, $"failed: {error}");
            await Task.Delay(_absence, time);
        }
    }

    private static (string Type, ApiDocument Object) DecodeProtobuf(byte[] frame)
    {
        using var input = new CodedInputStream(frame);
        input.ReadTag();
        string type = input.ReadString();
        input.ReadTag();
        input.ReadLength();
        input.ReadTag();
        ReadOnlySpan<byte> message = ObjectProtobuf.Open(input.ReadBytes().Span, out _);
        return (type, ObjectProtobuf.Read(type == "ERROR" ? Status.Definition : Pod.Definition, message));
    }

    private async Task WatchAsync()
    {
        using var ending = new CancellationTokenSource();
        _disconnect = ending.Cancel;
        _initial.Clear();
        (_bookmarks, _bookmarkedAt) = (0, time.GetTimestamp());
        string start = _position > 0
            ? $"resourceVersion={_position}"
            : "sendInitialEvents=true&resourceVersionMatch=NotOlderThan";
        var frames = new WatchLines();
        Task watching = frames.EndAfterAsync(run.ServerFor(query).WatchAsync(
            $"{query.ToPath(run.Fault)}&timeoutSeconds=3600&{start}",
            isProtobuf ? DirectHandler.Protobuf : "application/json",
            frames,
            ending.Token));
        while (await frames.ReadAsync(CancellationToken.None) is { } frame && !ending.IsCancellationRequested)
        {
            (string type, ApiDocument value) =
                isProtobuf ? DecodeProtobuf(frame) : ObjectJson.ReadEvent(Pod.Definition, frame);
            if (value is Pod pod)
            {
                Receive(type, pod, long.Parse(pod.Metadata.ResourceVersion, CultureInfo.InvariantCulture));
            }
            else if (value is Status { Code: 410 })
            {
                Require(_position + 1 < run.Link.Compacted, "expired although the store has its history");
                _position = 0;
            }
        }

        await watching;
    }

    private void Receive(string type, Pod pod, long revision)
    {
        if (type == "BOOKMARK")
        {
            bool runsAhead = run.Fault == WatchFault.QuietWatchRunsAhead && _position > 0;
            ReceiveBookmark(runsAhead ? Math.Max(run.Pods.Revision, revision) : revision);
            return;
        }

        bool isShared = isProtobuf && _position > 0;
        string found = query.Describe(isShared ? run.TypeOf(revision, type) : type, pod, revision);
        run.Record(found);
        if (_position == 0)
        {
            _initial.Add(found);
            return;
        }

        string? expected = run.Pods.FindEvent(query, _position);
        Require(found == expected, $"got {found} instead of {expected ?? "nothing"}");
        _position = revision;
    }

    private void ReceiveBookmark(long revision)
    {
        if (_position == 0)
        {
            string[] expected = [.. run.Pods.InitialEventsOf(query, revision)];
            Require(
                _initial.Count == expected.Length && expected.All(_initial.Contains),
                $"began with [{string.Join(", ", _initial)}] instead of [{string.Join(", ", expected)}]");
        }
        else if (run.Fault == WatchFault.QuietWatchFallsBehind)
        {
            Disconnect(TimeSpan.Zero, _position);
        }
        else
        {
            string? skipped = run.Pods.FindEvent(query, _position, revision);
            Require(skipped is null, $"got a bookmark that skips {skipped}");
            Require(revision >= _position, $"got a bookmark back to {revision}");
            CountBookmark();
        }

        _position = revision;
    }

    private void CountBookmark()
    {
        if (++_bookmarks == 1 || run.Fault != WatchFault.BookmarksStop)
        {
            _bookmarkedAt = time.GetTimestamp();
        }

        if (_bookmarks > 1)
        {
            run.RecordLaterBookmark();
        }
    }

    private void Require(bool holds, string otherwise) =>
        run.Require(holds, holds ? "" : $"{query} at {_position} {otherwise}");
}
