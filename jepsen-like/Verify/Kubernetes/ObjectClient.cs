using Keelson.Chaos.Faults;

namespace Keelson.Chaos.Kubernetes;

/// <summary>Writes and reads a few objects that others use too, at any of its masters.</summary>
internal sealed class ObjectClient(int number, IReadOnlyList<IApiServer> masters, ObjectCaller caller, int seed)
{
    private const int Names = 6;
    private const int DelayMillisecondsMax = 80;

    private readonly Random _random = new(seed);

    /// <summary>The last version that it saw of each object.</summary>
    private readonly Dictionary<string, long> _versions = [];
    private string _name = "";
    private int _writes;

    public async Task RunAsync(CancellationToken stopping)
    {
        while (await Polling.SleepAsync(TimeSpan.FromMilliseconds(_random.Next(DelayMillisecondsMax)), stopping))
        {
            ObjectCall call = await caller.CallAsync(masters[_random.Next(masters.Count)], Next());
            if (call.Outcome == ObjectOutcome.NotFound || call.Verb == ObjectVerb.Delete)
            {
                _versions.Remove(call.Name);
            }

            foreach (SeenObject seen in call.Objects)
            {
                _versions[seen.Name] = seen.Version;
            }
        }
    }

    /// <summary>Stays with one object for a while; otherwise nearly all its known versions would be stale.</summary>
    private ObjectCall Next()
    {
        if (_name.Length == 0 || _random.Next(4) == 0)
        {
            _name = $"{caller.Label}-o{_random.Next(Names)}";
        }

        long version = _versions.GetValueOrDefault(_name);
        return _random.Next(10) switch
        {
            < 3 => new(ObjectVerb.Get, _name),
            < 5 => new(ObjectVerb.List, ""),
            _ when version == 0 => new(ObjectVerb.Create, _name) { Value = $"{number}.{++_writes}" },
            < 9 => new(ObjectVerb.Update, _name) { Value = $"{number}.{++_writes}", Expected = version },
            _ => new(ObjectVerb.Delete, _name) { Expected = version },
        };
    }
}
