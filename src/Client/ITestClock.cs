namespace Keelson.Client;

/// <summary>
/// A <see cref="TimeProvider"/> that a test advances from timer to timer. After each it waits for the work that the
/// timer caused, so it has to know of that work. Components use it through <see cref="TestClocks"/>.
/// </summary>
internal interface ITestClock
{
    /// <summary>
    /// This clock's date, but timers and durations in real time: for timeouts, watches and elections.
    /// </summary>
    TimeProvider Steady { get; }

    /// <summary>This clock's date, but each advance counts as seconds at most: for heartbeats and discovery.</summary>
    TimeProvider Heartbeat { get; }

    /// <summary>This clock's time, but a long advance fires its timers late: for checks that repeat for ever.</summary>
    TimeProvider Polling { get; }

    /// <summary>The clock waits for the tasks that run here.</summary>
    TaskScheduler Scheduler { get; }

    /// <summary>The clock also waits until the result is disposed: for work that leaves the scheduler.</summary>
    IDisposable Hold();

    /// <summary>The clock waits for the responses and events that the scheduler's tasks expect from it.</summary>
    IApiConnection Track(IApiConnection connection);

    /// <summary>Tells the test how work has ended, so that a wait which times out can show why.</summary>
    /// <param name="work">Equal for each attempt: "Greeter for Greeting default/hi".</param>
    /// <param name="failure">Null after a success.</param>
    void Report(string work, Exception? failure);
}
