using Keelson.Bench.Load.Driving;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Overload;

/// <summary>More clients than can be served: writers, readers of everything, and some that never read.</summary>
internal sealed class Flood : IDisposable
{
    /// <summary>Per connection.</summary>
    private const int CallsInFlight = 48;
    private const int StalledCount = 6;

    private static readonly Shape ReadShape = new(6, 2);

    private readonly Driver _writing;
    private readonly Driver _reading;
    private readonly StalledReaders _stalled;
    private string? _endOfReading;

    public Flood(IReadOnlyList<Member> members, int writers)
    {
        var target = new Target("the cluster", [.. members.Select(static member => member.Plan.Client)], []);
        var shape = new Shape(Math.Max(1, writers / CallsInFlight), CallsInFlight);
        Writes = new FloodWrites(shape.Slots);
        _writing = new Driver(OptionsOf(target, shape), Writes);
        _reading = new Driver(OptionsOf(target, ReadShape), new FloodReads());
        _stalled = new StalledReaders(target.EndPoints, StalledCount);
    }

    public FloodWrites Writes { get; }

    /// <summary>Until it is stopped and all calls in flight have ended.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        _writing.Start();
        _reading.Start();
        await _stalled.RunAsync(stopping);
        _stalled.Dispose();
        await Task.WhenAll(
            Task.Run(StopReading, CancellationToken.None), Task.Run(_writing.Stop, CancellationToken.None));
    }

    public override string ToString() =>
        $"{Describe("writes", _writing)}; {Describe("reads of everything", _reading)}; clients that never read lost "
        + $"{_stalled.Disconnects} connections{_endOfReading}";

    public void Dispose()
    {
        _stalled.Dispose();
        _reading.Dispose();
        _writing.Dispose();
    }

    private void StopReading()
    {
        try
        {
            _reading.Stop();
        }
        catch (IOException exception)
        {
            // Readers that are too busy to read look like stalled ones, and are disconnected too.
            _endOfReading = $"; {exception.Message}";
        }
    }

    private static string Describe(string calls, Driver driver) => driver.FailedCalls.Count == 0
        ? $"{driver.Completed} {calls}"
        : $"{driver.Completed} {calls} and {driver.FailedCalls.Count} that failed ({driver.FailedCalls.First})";

    private static DriverOptions OptionsOf(Target target, Shape shape) =>
        new() { Target = target, Shape = shape, FailedCallsMax = int.MaxValue };
}
