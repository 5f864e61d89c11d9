using System.Collections.Concurrent;
using Keelson.Rpc;
using Keelson.Rpc.Server;

namespace Keelson.StoreServer.Metrics;

/// <summary>
/// The latest calls of each method by duration, and the latest events of its streams: what etcd shows through
/// golang.org/x/net/trace, as text.
/// </summary>
internal sealed class CallJournal(TimeProvider time)
{
    /// <summary>As in x/net/trace: the number of calls kept per duration bucket, and of events.</summary>
    private const int CallsMax = 10;
    private const int EventsMax = 100;

    private static readonly double[] Seconds = [0, 0.05, 0.1, 0.2, 0.5, 1, 10, 100];

    private readonly ConcurrentDictionary<string, Method> _methods = new(StringComparer.Ordinal);

    public void Started(RpcRoute route)
    {
        Method method = MethodOf(route);
        lock (method)
        {
            method.Active++;
            Keep(method.Events, $"{Now()} began", EventsMax);
        }
    }

    public void Handled(RpcRoute route, StatusCode code, TimeSpan elapsed)
    {
        Method method = MethodOf(route);
        string text = string.Create(
            CultureInfo.InvariantCulture, $"{Now()} {code} after {elapsed.TotalSeconds:0.000000} s");
        lock (method)
        {
            method.Active--;
            Keep(method.Events, text, EventsMax);
            Keep(method.Calls[Array.FindLastIndex(Seconds, min => elapsed.TotalSeconds >= min)], text, CallsMax);
        }
    }

    /// <summary>For each method, the number of running calls and the latest ones in each duration bucket.</summary>
    public string ShowRequests() => Show(
        static _ => true,
        static method => Seconds.Zip(method.Calls).SelectMany(static each => each.Second.Select(
            call => string.Create(CultureInfo.InvariantCulture, $"≥ {each.First} s: {call}"))));

    /// <summary>For each method with streams, when the last ones began and ended.</summary>
    public string ShowEvents() => Show(static method => method.IsStream, static method => method.Events);

    private static void Keep(Queue<string> lines, string line, int max)
    {
        lines.Enqueue(line);
        if (lines.Count > max)
        {
            lines.Dequeue();
        }
    }

    private string Show(Func<Method, bool> chooses, Func<Method, IEnumerable<string>> lines)
    {
        List<string> page = [];
        foreach ((string path, Method method) in _methods.OrderBy(static each => each.Key, StringComparer.Ordinal))
        {
            lock (method)
            {
                if (chooses(method))
                {
                    page.Add($"{path}: {method.Active} active");
                    page.AddRange(lines(method).Select(static line => $"  {line}"));
                }
            }
        }

        return string.Join('\n', [.. page, ""]);
    }

    private Method MethodOf(RpcRoute route) =>
        _methods.GetOrAdd(route.Path, static (_, isStream) => new Method(isStream), route.Unary is null);

    private string Now() => time.GetUtcNow().ToString("HH:mm:ss.ffffff", CultureInfo.InvariantCulture);

    private sealed record Method(bool IsStream)
    {
        public int Active { get; set; }

        public Queue<string> Events { get; } = new();

        public Queue<string>[] Calls { get; } = [.. Seconds.Select(static _ => new Queue<string>())];
    }
}
