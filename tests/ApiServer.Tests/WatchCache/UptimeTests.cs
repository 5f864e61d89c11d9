using Keelson.ApiServer.WatchCache;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.ApiServer.Tests.WatchCache;

/// <summary>Goal: the deadlines of watches work however long the machine has been up.</summary>
public sealed class UptimeTests
{
    [Test]
    public async Task Now_AfterALongUptime_IsInMilliseconds([Values(107, 3650)] int days)
    {
        await using var cacher = new Cacher(null!, [], 0, new Uptime(days), NullLogger.Instance);
        Assert.That(cacher.Now, Is.EqualTo(days * TimeSpan.MillisecondsPerDay).Within(1));
    }

    /// <summary>Nanoseconds since boot, as on Linux.</summary>
    private sealed class Uptime(int days) : TimeProvider
    {
        public override long TimestampFrequency => 1_000_000_000;

        public override long GetTimestamp() => days * TimeSpan.SecondsPerDay * TimestampFrequency;
    }
}
