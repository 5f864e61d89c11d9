#pragma warning disable IDE0005 // Each suite has other global usings.
using System.Collections.Concurrent;
using System.Globalization;
using NUnit.Framework;
using NUnit.Framework.Interfaces;
#pragma warning restore IDE0005

[assembly: Keelson.Tests.HangDetector]

namespace Keelson.Tests;

/// <summary>
/// Ends a suite in which no test has started or ended for KEELSON_HANG_SECONDS, and names the tests that hang. VSTest's
/// <c>--blame-hang</c> does that with one more process, which costs each suite seconds of CPU.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly)]
file sealed class HangDetectorAttribute : Attribute, ITestAction
{
    private static readonly TimeSpan Limit = Environment.GetEnvironmentVariable("KEELSON_HANG_SECONDS") is { } seconds
        ? TimeSpan.FromSeconds(int.Parse(seconds, CultureInfo.InvariantCulture))
        : Timeout.InfiniteTimeSpan;

    private static readonly ConcurrentDictionary<string, string> Running = [];
    private static readonly Timer Alarm = new(static _ => Environment.FailFast($"hangs {Place}"));
    private static string? _lastEnded;

    public ActionTargets Targets => ActionTargets.Test;

    private static string Place => Running.IsEmpty
        ? $"in the setup or teardown of a fixture, after {_lastEnded}"
        : $"in {string.Join(", ", Running.Values)}";

    public void BeforeTest(ITest test)
    {
        Running[test.Id] = test.FullName;
        Alarm.Change(Limit, Timeout.InfiniteTimeSpan);
    }

    public void AfterTest(ITest test)
    {
        Running.TryRemove(test.Id, out _lastEnded);
        Alarm.Change(Limit, Timeout.InfiniteTimeSpan);
    }
}
