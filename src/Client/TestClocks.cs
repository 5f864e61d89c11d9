namespace Keelson.Client;

/// <summary>Cooperation with an <see cref="ITestClock"/>. With any other clock, these change nothing.</summary>
internal static class TestClocks
{
    /// <inheritdoc cref="ITestClock.Steady"/>
    public static TimeProvider Steady(this TimeProvider time) => (time as ITestClock)?.Steady ?? time;

    /// <inheritdoc cref="ITestClock.Heartbeat"/>
    public static TimeProvider Heartbeat(this TimeProvider time) => (time as ITestClock)?.Heartbeat ?? time;

    /// <inheritdoc cref="ITestClock.Polling"/>
    public static TimeProvider Polling(this TimeProvider time) => (time as ITestClock)?.Polling ?? time;

    /// <inheritdoc cref="ITestClock.Hold"/>
    public static IDisposable? Hold(this TimeProvider time) => (time as ITestClock)?.Hold();

    /// <inheritdoc cref="ITestClock.Track"/>
    public static IApiConnection Track(this TimeProvider time, IApiConnection connection) =>
        (time as ITestClock)?.Track(connection) ?? connection;

    /// <summary>Runs work, and all that it starts, on <see cref="ITestClock.Scheduler"/>.</summary>
    public static Task TrackAsync(this TimeProvider time, Func<Task> work) => time is ITestClock clock
        ? Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.None, clock.Scheduler).Unwrap()
        : work();
}
