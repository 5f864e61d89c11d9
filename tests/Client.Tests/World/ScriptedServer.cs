using System.Runtime.CompilerServices;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Client.Tests.World;

/// <summary>A server with config maps that does what a test says, and notes what it is asked.</summary>
internal sealed class ScriptedServer : IApiConnection
{
    private readonly SortedDictionary<string, ConfigMap> _objects = new(StringComparer.Ordinal);
    private readonly List<WatchEvent<KubernetesObject>> _history = [];
    private readonly Queue<Exception> _errors = new();
    private readonly List<Waiter<bool>> _watchers = [];
    private Exception? _end;
    private int _cuts;

    /// <summary>"list 0 limit 500", "watch 7": version and limit.</summary>
    public List<string> Requests { get; } = [];

    public long Version { get; private set; } = 10;

    /// <summary>Watches from older versions are refused.</summary>
    public long Oldest { get; private set; }

    /// <summary>Lists that may be old are divided, too, as by a server without a cache.</summary>
    public bool PaginatesAll { get; set; }

    public IReadOnlyCollection<ConfigMap> Objects => _objects.Values;

    public static Exception Refusal(int code, string reason) =>
        new ApiException(new Status { Code = code, Reason = reason, Message = reason });

    public ConfigMap Put(string name, string value = "")
    {
        WatchEventType type = _objects.ContainsKey(name) ? WatchEventType.Modified : WatchEventType.Added;
        ConfigMap map = NewMap(name, value);
        _objects[name] = map;
        Notify(type, map);
        return map;
    }

    public void Delete(string name)
    {
        ConfigMap last = (ConfigMap)_objects[name].Clone();
        _objects.Remove(name);
        last.Metadata.ResourceVersion = $"{++Version}";
        Notify(WatchEventType.Deleted, last);
    }

    /// <summary>Tells watches that the store has come to a new version, without a change of theirs.</summary>
    public void Bookmark()
    {
        var mark = new ConfigMap();
        mark.Metadata.ResourceVersion = $"{++Version}";
        Notify(WatchEventType.Bookmark, mark);
    }

    /// <summary>Advances the version without telling the watches.</summary>
    public void WriteOtherKind() => Version++;

    /// <summary>Ends all watches: in order, or with an error.</summary>
    public void Cut(Exception? error = null)
    {
        _end = error;
        _cuts++;
        Wake();
    }

    /// <summary>Forgets old changes.</summary>
    public void Compact() => Oldest = Version;

    /// <summary>The next requests fail, one with each error.</summary>
    public void Fail(params Exception[] errors) => Array.ForEach(errors, _errors.Enqueue);

    public Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public async Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation)
    {
        ListOptions options = request.Options;
        string next = options.Continue.Length > 0 ? $" after {options.Continue}" : "";
        Requests.Add($"list {options.ResourceVersion}{next} limit {options.Limit}");
        await Task.Yield();
        ThrowFault();
        IEnumerable<ConfigMap> rest = _objects.Values
            .SkipWhile(item => string.CompareOrdinal(item.Metadata.Name, options.Continue) <= 0);
        bool isWhole = options.Limit == 0 || (options.ResourceVersion == "0" && !PaginatesAll);
        ConfigMap[] page = [.. isWhole ? rest : rest.Take((int)options.Limit)];
        bool hasMore = page.Length > 0 && page[^1].Metadata.Name != _objects.Keys.Last();
        return new ObjectList<KubernetesObject>(
            new ListMeta { ResourceVersion = $"{Version}", Continue = hasMore ? page[^1].Metadata.Name : "" },
            [.. page.Select(static item => item.Clone())]);
    }

    public async IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        Requests.Add($"watch {request.Options.ResourceVersion}");
        int cuts = _cuts;
        await Task.Yield();
        ThrowFault();
        long version = long.Parse(request.Options.ResourceVersion);
        if (version < Oldest)
        {
            throw Refusal(410, "Expired");
        }

        while (cuts == _cuts)
        {
            foreach (WatchEvent<KubernetesObject> next in _history.Where(next => VersionOf(next) > version).ToArray())
            {
                version = VersionOf(next);
                yield return next with { Object = next.Object.Clone() };
            }

            if (_history.Count == 0 || VersionOf(_history[^1]) <= version)
            {
                var watcher = new Waiter<bool>();
                _watchers.Add(watcher);
                await watcher.WaitAsync(cancellation);
            }
        }

        if (_end is not null)
        {
            throw _end;
        }
    }

    private static long VersionOf(WatchEvent<KubernetesObject> next) =>
        long.Parse(next.Object.Metadata.ResourceVersion);

    private ConfigMap NewMap(string name, string value)
    {
        var map = new ConfigMap { Data = new Dictionary<string, string> { ["value"] = value } };
        map.Metadata.Namespace = "default";
        map.Metadata.Name = name;
        map.Metadata.ResourceVersion = $"{++Version}";
        return map;
    }

    private void Notify(WatchEventType type, KubernetesObject value)
    {
        _history.Add(new WatchEvent<KubernetesObject>(type, value));
        Wake();
    }

    private void Wake()
    {
        _watchers.ForEach(static watcher => watcher.TrySetResult(true));
        _watchers.Clear();
    }

    private void ThrowFault()
    {
        if (_errors.TryDequeue(out Exception? error))
        {
            throw error;
        }
    }
}
