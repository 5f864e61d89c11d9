using System.Collections.Concurrent;
using Keelson.Chaos.Faults;
using Keelson.Client;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Chaos.Kubernetes;

/// <summary>Makes calls about the ConfigMaps of a namespace, and records them.</summary>
/// <param name="ns">The namespace.</param>
/// <param name="hasStaleLists">
/// A planted error: lists accept any version, but are checked as if they asked for the latest.
/// </param>
internal sealed class ObjectCaller(string ns, RunClock clock, bool hasStaleLists = false)
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(2);

    private readonly ConcurrentQueue<ObjectCall> _calls = [];

    /// <summary>The label of its objects, and the key of their values. A namespace has other ConfigMaps too.</summary>
    public required string Label { get; init; }

    public TimeSpan? Patience { get; init; }

    public string NamespaceName => ns;

    public IReadOnlyCollection<ObjectCall> Calls => _calls;

    public SeenObject Read(ConfigMap map) => new(
        map.Metadata.Name,
        long.Parse(map.Metadata.ResourceVersion, CultureInfo.InvariantCulture),
        map.Data?.GetValueOrDefault(Label) ?? "");

    /// <summary>Returns the call with its response.</summary>
    public async Task<ObjectCall> CallAsync(IApiServer master, ObjectCall call)
    {
        using var timeout = new CancellationTokenSource(RequestTimeout);
        call = call with { Master = master.Name, Began = clock.Now };
        try
        {
            call = await SendAsync(master.Api, call with { Outcome = ObjectOutcome.Done }, timeout.Token);
        }
        catch (Exception exception) when (Polling.IsExpected(exception))
        {
            call = exception switch
            {
                ApiException { IsNotFound: true } => call with { Outcome = ObjectOutcome.NotFound },
                ApiException { IsAlreadyExists: true } => call with { Outcome = ObjectOutcome.AlreadyExists },
                ApiException { IsConflict: true } => call with { Outcome = ObjectOutcome.Conflict },
                ApiException refusal => call with { Error = $"{refusal.Code} {refusal.Reason}" },
                OperationCanceledException => call with { Error = $"silent for {RequestTimeout.TotalSeconds} s" },
                _ => call with { Error = "no connection" },
            };
        }

        call = call with { Ended = clock.Now };
        _calls.Enqueue(call);
        return call;
    }

    /// <summary>Makes new calls until one succeeds, and returns that one.</summary>
    public async Task<ObjectCall> RetryAsync(IApiServer master, Func<ObjectCall> next, CancellationToken stopping)
    {
        ObjectCall last = null!;
        try
        {
            await Polling.UntilAsync(
                $"{master.Name} answers",
                async _ => (last = await CallAsync(master, next())).Outcome == ObjectOutcome.Done,
                Patience,
                stopping);
            return last;
        }
        catch (TimeoutException) when (last.Error.Split(' ')[0] is "401" or "403" or "422")
        {
            // A server that enforces its rules has broken no guarantee.
            throw new InvalidOperationException($"{master.Name} refuses {last.Verb} of ConfigMaps in {ns} "
                + $"({last.Error}): check the user's rights, and the cluster's quotas and policies");
        }
    }

    private async Task<ObjectCall> SendAsync(ApiClient api, ObjectCall call, CancellationToken timeout)
    {
        var map = new ConfigMap
        {
            Metadata = { Namespace = ns, Name = call.Name, Labels = new() { [Label] = "" } },
            Data = new() { [Label] = call.Value },
        };
        switch (call.Verb)
        {
            case ObjectVerb.Create:
                return call with { Objects = [Read(await api.CreateAsync(map, timeout))] };
            case ObjectVerb.Update:
                map.Metadata.ResourceVersion = $"{call.Expected}";
                return call with { Objects = [Read(await api.UpdateAsync(map, timeout))] };
            case ObjectVerb.Delete:
                await api.DeleteAsync(
                    map, new DeleteOptions { Preconditions = new() { ResourceVersion = $"{call.Expected}" } }, timeout);
                return call;
            case ObjectVerb.Get:
                return call with { Objects = [Read(await api.GetAsync<ConfigMap>(ns, call.Name, timeout))] };
            default:
                // Servers have different code paths for lists with and without a selector; test both.
                var options = new ListOptions
                {
                    LabelSelector = call.Began.Microseconds % 2 == 0 ? Label : "",
                    ResourceVersion = hasStaleLists ? "0" : "",
                };
                ObjectList<ConfigMap> list = await api.ListAsync<ConfigMap>(ns, options, timeout);
                return call with
                {
                    Objects = [.. list.Items.Select(Read).Where(static item => item.Value.Length > 0)],
                    Version = long.Parse(list.Metadata.ResourceVersion, CultureInfo.InvariantCulture),
                };
        }
    }
}
